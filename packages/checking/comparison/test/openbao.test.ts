import { applyMitigation, listMitigations, parseMitigation, tryMitigation, writeCode } from '@fourtwelve/comparison'
import { expect, test } from 'vitest'
import { compare, load } from './run-comparison.ts'

const OPENBAO = { dialect: 'openbao' }
const SHORT = { ...OPENBAO, duration: '3s' }

test('each dialect has mitigations of its own, and no line for OpenBao is one for Vault', () => {
  const [vault, openbao] = [load('job'), load('write-and-read', OPENBAO)]
  const names = (workload) => listMitigations(workload).map(({ name }) => name)
  expect(names(openbao).filter((name) => names(vault).includes(name))).toEqual(['none', 'active-only'])
  for (const mitigation of listMitigations(openbao)) {
    expect(applyMitigation(mitigation, openbao)).not.toBeNull()
    for (const { tested } of writeCode(mitigation, openbao)) expect(tested).toContain('OpenBao')
  }
  expect(tryMitigation(parseMitigation('batch'), openbao).reason).toBe('it is for Vault, not for OpenBao')
  expect(tryMitigation(parseMitigation('go-strong'), vault).reason).toContain('--dialect openbao')
  expect(openbao.lag.default.kind).toBe('raft')
})

test('the default wait fails hvac on a healthy cluster, and a longer one does not', async () => {
  const only = 'none,await-state,await-state+longer-wait'
  const { rows, best } = await compare('write-and-read', { ...SHORT, client: 'hvac', only })
  expect(rows.none.totals.failed).toBeGreaterThan(0)
  expect(rows.none.totals.oldValue).toBeGreaterThan(0)
  expect(rows['await-state'].totals.failed).toBeGreaterThan(0)
  expect([best, rows[best].limit]).toEqual(['await-state+longer-wait', 'any'])
})

test('a shared Go client is not safe, even where the sample has no old value', async () => {
  const { rows, best } = await compare('write-and-read', { ...SHORT, client: 'go', only: 'go-strong-shared,go-strong' })
  expect(rows['go-strong-shared'].limit).not.toBe('any')
  expect(best).toBe('go-strong')
})

test.each([
  ['active-only', 'vault'],
  ['sticky', 'vault'],
  ['active-only', 'openbao'],
])('the health check of %s for %s speaks TLS where the load balancer picks for each connection', (name, dialect) => {
  const checksWithTls = (balancing) =>
    /^default-server check-ssl/m.test(writeCode(parseMitigation(name), load('job', { dialect, balancing }))[0].text)
  expect(['connection', 'request'].map(checksWithTls)).toEqual([true, false])
})
