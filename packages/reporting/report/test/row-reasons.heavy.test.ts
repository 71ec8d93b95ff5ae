import { comparisonJson, comparisonMarkdown, comparisonText } from '@fourtwelve/report'
import { PLAIN } from '@fourtwelve/text'
import { expect, test } from 'vitest'
import { compare, jobs, READ } from '../../../checking/comparison/test/run-comparison.ts'

async function createReport(source, flags) {
  const { workload: scenario, ...comparison } = await compare(source, { only: 'none', duration: '2s', ...flags })
  return { ...comparison, scenario, workload: 'jobs', runtime: 'simulation', acrossClusters: null, command: '' }
}

/** Returns the output for the terminal and the Markdown, each as one line. */
async function print(source, flags): Promise<readonly string[]> {
  const report = await createReport(source, flags)
  const texts = [comparisonText(report, PLAIN, { rows: 'named', isVerbose: false }), comparisonMarkdown(report)]
  return texts.map((text) => text.replaceAll(/\s+/g, ' '))
}

test('a cross without a failed job has a reason', async () => {
  for (const text of await print('write-and-read', {
    dialect: 'openbao',
    client: 'operator',
    only: 'none,active-only',
  }))
    expect(text).toContain('active-only: open connections stay on a former active node.')
})

test('an outage that the sample missed is a reason, even without lag', async () => {
  const client = { arrival: 'once' }
  const faults = [{ at: '1s', for: '500ms', do: 'kill', target: 'n2' }]
  const [text] = await print(jobs([READ], { client, faults, lag: '0s' }))
  expect(text).toMatch(/none: an outage in the file can fail a job.*Not safe as it is.*But during an outage/)
})

test('an unknown limit is not called safe, and is not blamed on a log', async () => {
  const flow = [
    { get: 'secret/data/db', save: { v: 'data.metadata.version' } },
    { put: 'secret/data/db', body: { options: { cas: '${v}' }, data: {} } },
  ]
  const [text] = await print(jobs([], { client: { flow, arrival: { rate: '1/s' } } }), { only: 'go' })
  expect(text).toMatch(
    /unknown.*Not confirmed: go.*another job's write may still fail a job.*fuzz .*--mitigation go --lag/,
  )
})

const CHECK_AND_SET = [
  { get: 'secret/data/db', save: { v: 'data.metadata.version' } },
  { put: 'secret/data/db', body: { options: { cas: '${v}' }, data: {} } },
]

test.each([
  ['an unknown limit', CHECK_AND_SET, {}],
  ['a missing log', [{ put: 'secret/data/db', body: { data: {} }, node: 'n0' }], { guessed: ['nodes'] }],
])('stale reads do not turn %s into a promise that no job fails', async (_, first, rest) => {
  const client = { flow: [...first, { get: 'secret/data/db', node: 'n1' }], arrival: { rate: '1/s' } }
  const [, markdown] = await print(jobs([], { client, lag: '100ms', ...rest }))
  expect(markdown).toMatch(/fails, but \d+% read a stale value/)
  expect(markdown).not.toContain('No job fails')
})

test.each([
  ['openbao', 'OpenBao 2.7 or later'],
  ['vault', 'Vault Enterprise 1.7 or later'],
])('"no change" names the version of %s that it relies on', async (dialect, version) => {
  for (const text of await print('write-and-read', { dialect, client: 'terraform', lag: '100ms' }))
    expect(text).toMatch(new RegExp(`Recommended: no change.*${version}`))
})

test('the JSON has no limit where the table says unknown', async () => {
  const file = jobs([], { client: { flow: [{ get: 'secret/data/db' }] }, guessed: ['nodes'] })
  expect(comparisonJson(await createReport(file)).rows).toMatchObject([
    { verdict: 'unconfirmed', holds_at_any_lag: false, holds_up_to_ms: null },
  ])
})

test('"no change" gives the highest rate and the cores', async () => {
  const [text] = await print(jobs([], { client: { flow: [{ get: 'secret/data/db' }] } }))
  expect(text).toMatch(/Recommended: no change.*With 2 cores \(--cores\), .* is full at \d+ jobs\/s/)
})

test('the cost says which node crashes', async () => {
  const [text] = await print('write-and-read', { only: 'active-only' })
  expect(text).toContain('crashes, clients with a token cannot read')
})

test.each(['400ms', '3s'])("the advice names a user's first login in a secondary that lags by %s", async (lag) => {
  const file = jobs([READ], {
    topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } },
    lag: { default: '10ms', links: { 'east->west': lag } },
    client: { cluster: 'west', arrival: { rate: '2/s' }, routing: 'active-only' },
  })
  const cause = "After a user's first login in a secondary, jobs can get a 403"
  for (const text of await print({ ...file, given: { ...file.given, requests: [] } })) expect(text).toContain(cause)
  for (const text of await print(file)) expect(text).not.toContain(cause)
})
