/** Scenario files for the tests of how commands read a file, and a way to run a printed command. */

import { command } from '../../memory-io.ts'

/** A job logs in, and uses its new token at once. */
export const writeLogins = (keys: string, client: string = 'arrival: { rate: 5/s }'): string => `
${keys}
topology: { standbys: 2 }
given: { users: { ci: { password: pw } } }
clients:
  - { name: ci, routing: random, ${client}, flow: [
      { post: auth/userpass/login/ci, token: none, body: { password: pw }, save: { mine: auth.client_token } },
      { get: auth/token/lookup-self, token: mine } ] }
`

/** A job reads a secret on a standby, 330 ms after another job has written it. */
export const writeRotation = (keys: string, writer: string = 'active-only'): string => `
${keys}
given: { secrets: { secret/data/api: { key: old } } }
clients:
  - name: rotator
    arrival: { rate: 2/s }
    routing: ${writer}
    flow: [{ put: secret/data/api, body: { data: { key: '\${session}' } }, hand_over: rotated }]
  - name: billing
    arrival: { per_hand_over: 1 }
    routing: n1
    flow: [{ get: secret/data/api, after: rotated, pause: 330ms }]
`

export const NO_WRONG_JOBS = 'expect: { thresholds: { wrong_jobs: [count==0] } }'

export const flatten = (text: string): string => text.replaceAll(/\s+/g, ' ')

/** Returns the findings of a run's JSON with this code, as `severity: text`. */
export const listFound = ({ findings }, code: string): string[] =>
  findings.filter((one) => one.code === code).map(({ severity, text }) => `${severity}: ${text}`)

export const runOn = (text: string, name: string, ...flags: string[]) =>
  command([name, 'a.yaml', ...flags], { files: { 'a.yaml': text } })

export async function runJson(text: string, ...flags: string[]) {
  const { code, out, err } = await runOn(text, 'run', '--json', ...flags)
  return { code, err, ...JSON.parse(out) }
}

/** Runs a printed `npx fourtwelve run a.yaml ...`. */
export function repeat(text: string, printed: string) {
  const words = printed.match(/'[^']*'|\S+/g).map((word) => word.replaceAll("'", ''))
  return runJson(text, ...words.slice(4))
}
