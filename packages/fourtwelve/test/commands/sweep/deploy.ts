/**
 * Provides a job that logs in and reads, behind a load balancer that chooses among two standbys and the active node.
 */

import { command } from '../../memory-io.ts'

export const RETRIES = 'clients.deploy.retry.max'
export const PAUSE = 'clients.deploy.flow.1.pause'
export const RETRYING = 'mitigation: java-retry, retry: { max: 10, min: 25ms },'

export const writeDeploy = (client: string = '', more: string = ''): string => `
lag: 130ms
topology: { standbys: 2 }
duration: 2s
given:
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' }
  users: { ci: { password: pw, token_policies: [app] } }
  secrets: { secret/data/app: { color: blue } }
clients:
  - { name: deploy, arrival: { rate: 20/s }, routing: random, ${client} flow: [
      { post: auth/userpass/login/ci, token: none, body: { password: pw }, save: { mine: auth.client_token } },
      { get: secret/data/app, token: mine } ] }
${more}
`

/** Runs `sweep` on a file. The `text` of the result is the standard output on one line. */
export async function sweep(file: string, flags: string, ...more: string[]) {
  const ended = await command(['sweep', 'a.yaml', '--jobs', '1', ...flags.split(' '), ...more], {
    files: { 'a.yaml': file },
    env: { COLUMNS: '80' },
  })
  return { ...ended, text: ended.out.replaceAll(/\s+/g, ' ').trim() }
}
