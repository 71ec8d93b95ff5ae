/** A program reads `~/.vault-token` itself, as hvac does, and sends that token to the test cluster. */

import { describe, test } from 'vitest'
import { lacks } from '../../../../test/kit/skip.ts'
import { BIN } from '../start-process.ts'
import { createUserProject } from './user-project.ts'

/** The token has no prefix of Vault, so no pattern can recognize it. */
const MARKED = 'MarkedTokenOfTheUser'
const TOKEN_FILE = 'home/.vault-token'
const HINT = 'The likely cause is ~/.vault-token. The command sent the token from that file, and the test cluster'
const SEND = 'curl -sf -H "X-Vault-Token: $(cat ~/.vault-token)" "$VAULT_ADDR/v1/auth/token/lookup-self"'
const LOG_IN = `curl -sf -o /dev/null -d '{"password":"pw"}' "$VAULT_ADDR/v1/auth/userpass/login/ci"`
const FOURTWELVE = `unset VAULT_TOKEN; "${process.execPath}" "${BIN}"`
const FILES = {
  [TOKEN_FILE]: `${MARKED}\n`,
  'vault.yaml': 'standbys: 1\ngiven: { users: { ci: { password: pw } } }',
  'read.yaml': 'steps: [{ node: n0, put: secret/data/a, body: { data: { a: b } } }]',
  'fails.sh': `echo "sending $(cat ~/.vault-token)"; ${SEND}`,
  'logs-in.sh': `echo "sending $(cat ~/.vault-token)"; ${SEND} || ${LOG_IN}`,
  'records.sh': `curl -sf -H "X-Vault-Token: $VAULT_TOKEN" "$VAULT_ADDR/v1/sys/audit/file" \\
      -d "{\\"type\\":\\"file\\",\\"options\\":{\\"file_path\\":\\"$PWD/audit.log\\"}}"
    ${SEND}; curl -sf "$FOURTWELVE_CONTROL/history" > history.ndjson; exit 1`,
  'looks-up.sh': `mine=$(cat ~/.vault-token) lookup=$VAULT_ADDR/v1/auth/token/lookup root="X-Vault-Token: $VAULT_TOKEN"
    curl -sf -H "$root" "$lookup/$mine" "$lookup?token=$mine"; curl -sf -H "$root" -d "{\\"token\\":\\"$mine\\"}" "$lookup"
    curl -sf "$FOURTWELVE_CONTROL/history" | grep auth/token/lookup/ > history.ndjson; exit 1`,
  'probe.sh': `${FOURTWELVE} probe "$VAULT_ADDR" --write secret/canary --duration 1s --save probe.json`,
  'against.sh': `${FOURTWELVE} run read.yaml --against "$VAULT_ADDR" --yes --json --junit against.xml`,
  'cleanup.sh': `${FOURTWELVE} cleanup "$VAULT_ADDR" --yes`,
}
const GRADE = 'grade --no-token --only baseline --junit grade.xml --report grade.html'
const BENCH = 'bench --no-token --jobs 1 --mitigation active-only --report bench.html'

describe.concurrent.skipIf(lacks('curl', '--version'))('the token in ~/.vault-token', () => {
  test.for([
    ['exec', 'records.sh', true, ['history.ndjson', 'audit.log']],
    ['exec', 'looks-up.sh', false, ['history.ndjson']],
    ['exec', 'probe.sh', true, []],
    ['exec', 'against.sh', true, []],
    ['exec', 'cleanup.sh', true, []],
    [`${GRADE} --verbose`, 'fails.sh', true, ['grade.xml', 'grade.html']],
    [`${GRADE} --markdown`, 'fails.sh', true, []],
    [`${GRADE} --json`, 'fails.sh', true, []],
    [`${GRADE} --json`, 'logs-in.sh', false, []],
    [`${BENCH} --verbose`, 'fails.sh', true, []],
    [`${BENCH} --markdown`, 'fails.sh', true, []],
    [`${BENCH} --csv`, 'fails.sh', true, []],
    [`${BENCH} --json`, 'fails.sh', true, []],
    [`${BENCH} --json`, 'logs-in.sh', false, ['bench.html', 'fourtwelve-bench/jobs.txt']],
  ] as const)('is in nothing that %s writes for %s', async ([flags, script, fails, written], context) => {
    const { expect } = context
    const { run, read, listFiles } = createUserProject(context, FILES)
    const { said } = await run([...flags.split(' '), '--config', 'vault.yaml', '--', 'sh', script])
    expect(said.replaceAll('\\', '').includes(HINT), said).toBe(fails)
    expect(said).not.toContain(MARKED)
    expect(listFiles().filter((name) => read(name).includes(MARKED))).toEqual([TOKEN_FILE])
    for (const name of written) expect(read(name)).toMatch(script === 'records.sh' ? /lookup-self/ : /./)
  })

  test.for([
    ['grade --no-token --only baseline', true],
    ['grade --no-token --only baseline --root-token root', false],
    ['bench --no-token --jobs 1 --mitigation active-only', true],
    ['bench --no-token --jobs 1 --mitigation active-only --root-token root', false],
  ] as const)('of a dev server is refused under %s: %s', async ([flags, isRefused], context) => {
    const script = `${SEND} > /dev/null && touch accepted; exit 1`
    const { run, listFiles } = createUserProject(context, { [TOKEN_FILE]: 'root' })
    const { said } = await run([...flags.split(' '), '--standbys', '1', '--', 'sh', '-c', script])
    context.expect([said.includes(HINT), listFiles().includes('accepted')], said).toEqual([isRefused, !isRefused])
  })
})
