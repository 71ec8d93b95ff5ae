/** Programs as people have them: scripts of several tools, setups, daemons, and results that outlast a run. */

import { freePorts } from '@fourtwelve/test-cluster/preflight'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { cleanEnvironment } from '../../../../test/real/clients/clients.ts'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { leaveToLong } from '../../../../test/kit/long-tests.ts'
import { lacks } from '../../../../test/kit/skip.ts'
import { client, grade } from './run-grade.ts'

const folder = createSharedFolder('fourtwelve-grade-')

const CURL = 'curl --fail --silent --show-error -H "X-Vault-Token: $VAULT_TOKEN"'
const READ = '"$VAULT_ADDR/v1/secret/data/app"'

describe.concurrent.skipIf(lacks('curl', '--version'))('a curl script', () => {
  leaveToLong(() =>
    test('has the keys, the token and the address of its setup in every run', async () => {
      const [port] = await freePorts([{ for: 'the gateway', host: '127.0.0.1', port: 0 }])
      const setup = `set -e
      ${CURL} -d '{"type":"transit"}' "$VAULT_ADDR/v1/sys/mounts/transit"
      ${CURL} -X POST "$VAULT_ADDR/v1/transit/keys/k"
      pick() { sed "s/.*\\"$1\\":\\"//; s/\\".*//"; }
      { echo "URL=$VAULT_ADDR/v1/transit/decrypt/k"
        echo "SEALED=$(${CURL} -d '{"plaintext":"aGk="}' "$VAULT_ADDR/v1/transit/encrypt/k" | pick ciphertext)"
        ${CURL} -d '{"policy":"path \\"transit/*\\" { capabilities = [\\"update\\"] }"}' "$VAULT_ADDR/v1/sys/policy/t"
        token=$(${CURL} -d '{"policies":["t"]}' "$VAULT_ADDR/v1/auth/token/create" | pick client_token)
        echo "VAULT_TOKEN=$token"
        echo "CREATED=$token"
      } >> "$FOURTWELVE_ENV"`
      const script = `[ $VAULT_ADDR = http://127.0.0.1:${port} ] && [ $VAULT_TOKEN = $CREATED ] && ${CURL} --retry 4 -d "{\\"ciphertext\\":\\"$SEALED\\"}" $URL | grep plaintext`
      const flags = ['--setup', setup, '--port', String(port), '--only', 'step-down,crash']
      const { code, trials } = await grade(flags, ['sh', '-c', script])
      expect([code, trials['baseline']?.request_count]).toEqual([0, 1])
      expect(trials['crash']).toMatchObject({ result: 'pass', output: '' })
      expect(trials['crash']?.positions).toMatchObject([{ method: 'POST', path: 'transit/decrypt/k', result: 'pass' }])
    }),
  )

  test('that never retries fails with a token that the setup has left in a file', async () => {
    const file = join(mkdtempSync(join(folder, 'work-')), 'token')
    const setup = `curl -fsS -d '{"password":"pw"}' "$VAULT_ADDR/v1/auth/userpass/login/ci" | sed 's/.*"client_token":"//; s/".*//' > ${file}`
    const script = `VAULT_TOKEN=$(cat ${file}); ${CURL} ${READ}`
    const { code, trials } = await grade(['--no-token', '--setup', setup, '--only', 'new-token'], ['sh', '-c', script])
    expect([code, trials['new-token']?.requests.map(({ status }) => status)]).toEqual([1, [412]])
  })
})

describe.concurrent.skipIf(lacks('curl', '--version'))('the effects', () => {
  const flags = ['--standbys', '1', '--only', 'step-down']

  test('of a script that drops the result of its retry differ, and reports hide the secret', async () => {
    const junit = join(folder, 'effects.xml')
    const script = `if ${CURL} ${READ}; then v=hunter2-stored; else sleep 1; ${CURL} ${READ} > /dev/null; fi
      ${CURL} --retry 1 -d "{\\"data\\":{\\"copy\\":\\"$v\\"}}" "$VAULT_ADDR/v1/secret/data/copy"`
    writeFileSync(join(folder, 'drop.sh'), script)
    const { trials } = await grade([...flags, '--junit', junit], ['sh', join(folder, 'drop.sh')])
    expect(trials['step-down']?.differences).toEqual([
      { text: 'In secret/data/copy, copy is "" instead of REDACTED.', ignore: '--ignore-field copy' },
      {
        text: 'It did not print the color of secret/data/app, as it does without faults.',
        ignore: '--ignore-field color',
      },
    ])
    expect(readFileSync(junit, 'utf8')).not.toContain('hunter2')
  })

  leaveToLong(() =>
    test('of a daemon that blanks its secret are noticed only with --always', async () => {
      const gradeDaemon = (name: string, always: boolean) => {
        const file = join(folder, name)
        const check = `grep -q blue ${file}`
        const script = `while :; do ${CURL} ${READ} > ${file}.new; mv ${file}.new ${file}; sleep 1; done`
        const watch = ['--until', `${check} && rm ${file}`, ...(always ? ['--always', check] : [])]
        return grade([...flags, ...watch], ['sh', '-c', script])
      }
      const [watched, unwatched] = await Promise.all([gradeDaemon('watched', true), gradeDaemon('unwatched', false)])
      expect([watched.code, watched.trials['step-down']?.fix?.cause]).toEqual([1, 'blanked-secret'])
      expect(unwatched.report.warnings).toEqual([expect.stringContaining('poll'), expect.stringContaining('renewal')])
    }),
  )
})

describe.concurrent('a daemon', () => {
  const daemon = (file: string, before = '') => [
    'sh',
    '-c',
    `${before} [ -z "$VAULT_TOKEN" ] && "$@" && touch ${file} && exec sleep 600`,
    'sh',
    ...client({ steps: ['login'], retries: 7 }),
  ]

  leaveToLong(() =>
    test('does not share the token and the address of its setup with --until', async () => {
      const file = join(folder, 'own-token')
      const setup = `printf 'VAULT_TOKEN=other\\nVAULT_ADDR=%s\\nRESULT=${file}\\n' "$VAULT_ADDR" >> "$FOURTWELVE_ENV"`
      const flags = ['--setup', setup, '--until', `${CURL} ${READ} && rm "$RESULT"`, '--only', 'baseline']
      const { trials } = await grade(flags, daemon(file, 'unset VAULT_TOKEN;'))
      expect(trials['baseline']).toMatchObject({ result: 'pass', request_count: 1 })
    }),
  )

  test.skipIf(lacks('vault', 'version'))('Vault Agent renders a secret, with its ordinary setup', async () => {
    const here = fileURLToPath(new URL('agent/', import.meta.url))
    const work = mkdtempSync(join(folder, 'agent-'))
    writeFileSync(join(work, 'agent.hcl'), readFileSync(`${here}agent.hcl`))
    const until = `grep -q blue ${work}/rendered && rm ${work}/rendered`
    const flags = ['--setup', `cd ${work} && sh ${here}setup.sh`, '--until', until, '--no-token', '--only', 'crash']
    const words = ['sh', '-c', `cd ${work} && exec vault agent -config agent.hcl`]
    const { results, trials } = await grade(flags, words, cleanEnvironment())
    expect(results).toEqual({ baseline: 'pass', crash: 'pass' })
    const passed = trials['crash']?.positions.flatMap(({ path, result }) => (result === 'pass' ? [path] : []))
    expect(passed).toEqual(expect.arrayContaining(['auth/approle/login', 'secret/data/web']))
  })
})
