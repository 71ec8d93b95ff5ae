/** `--mitigation` says which clients it cannot affect, and does not warn of what it is meant to do. */

import { expect, test } from 'vitest'
import { command } from '../../memory-io.ts'
import { runJson, writeLogins } from './files.ts'

const READ = '{ get: sys/mounts }'
const writeClient = (name: string, routing: string, flow = READ): string =>
  `{ name: ${name}, arrival: once, routing: ${routing}, flow: [${flow}] }`
const FREE = writeClient('free', 'random')

async function start(clients: readonly string[], verb: string, ...flags: string[]) {
  const files = { 'a.yaml': `duration: 1s\ntopology: { standbys: 2 }\nclients: [${clients.join(', ')}]` }
  const { code, out, err } = await command([verb, 'a.yaml', ...flags], { files })
  return { code, out, err: err.replaceAll(/\s+/g, ' ').trim() }
}

test.each([
  ['active-only', writeClient('fixed', 'n1'), 'active-only cannot affect fixed', 'n1', '`routing`'],
  [
    'go+sticky',
    writeClient('fixed', 'random', `{ get: sys/mounts, node: n2 }, ${READ}`),
    'sticky cannot affect 1 request of fixed',
    'n2',
    '`node`',
  ],
])('%s names the client that passes no load balancer', async (mitigation, client, subject, node, key) => {
  const { code, out, err } = await start([FREE, client], 'run', '--mitigation', mitigation, '--json')
  expect([code, JSON.parse(out).verdict]).toEqual([0, 'pass'])
  expect(err).toBe(
    `warning: --mitigation ${subject}, which the file sends straight to ${node}. To use the load balancer, remove ${key} there.`,
  )
})

test.each([
  ['go', [FREE, writeClient('fixed', 'n1')]],
  ['active-only', [FREE]],
])('%s gets no warning if it affects every client', async (mitigation, clients) => {
  expect(await start(clients, 'run', '--mitigation', mitigation)).toMatchObject({ code: 0, err: '' })
})

test('a run with a mitigation does not say that it has none', async () => {
  const { out } = await start([FREE], 'run', '--mitigation', 'active-only')
  expect(out).toMatch(/with active-only,[^]*free \(no retries\)/)
  const table = await start([FREE, writeClient('other', 'random')], 'run', '--mitigation', 'active-only')
  expect(table.out).toMatch(/client +preset +jobs/)
})

test.each([
  ['', 'mitigation: go'],
  ['', 'retry: { max: 3 }'],
  ['client: [go, cli]', 'sessions: 4'],
  ['client: go', 'mitigation: agent-retry'],
])('with %j and %s, --mitigation none prints the flags that remove the retries', async (keys, client) => {
  const text = writeLogins(`${keys}\nlag: 3s\nduration: 1s`, `arrival: { rate: 10/s }, ${client}`)
  const kept = await runJson(text, '--mitigation', 'none')
  expect(kept.counters.retries).toBeGreaterThan(0)
  const removed = await runJson(text, '--mitigation', 'none', .../--set.*/.exec(kept.err)[0].split(' '))
  expect([removed.counters.retries, removed.err]).toEqual([0, ''])
})
