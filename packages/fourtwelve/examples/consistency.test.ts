/**
 * When does a node answer a request, return 412, or forward it? The function `predict` below has the whole rule.
 *
 * fast-check generates sequences of commands, and runs them on a live cluster: three nodes, each with its own thread,
 * LMDB database and HTTP port. Every response must be the predicted one. A standby lags only while it is on hold, so
 * nothing depends on timing, and a failure shrinks to a few commands.
 *
 * Needs fourtwelve, fast-check and vitest. Run it with: npx vitest run consistency.test.ts
 */

import * as fc from 'fast-check'
import { startCluster, type TestCluster } from 'fourtwelve'
import { expect, test } from 'vitest'

const ACTIVE = 'n0'
const STANDBYS = ['n1', 'n2']

interface Write {
  /** The token that the write created, or the X-Vault-Index of its response. */
  readonly value: string
  /** The standbys that have not applied the write. */
  readonly missingOn: Set<string>
}

interface Model {
  readonly forwardsNewTokens: boolean
  readonly held: Set<string>
  /** Both lists begin with the newest entry. */
  readonly tokens: Write[]
  readonly indexes: Write[]
}

interface Read {
  readonly node: string
  readonly token: Write
  readonly index: Write | undefined
}

function predict(model: Model, { node, token, index }: Read): string {
  // X-Vault-Index takes precedence over the token, so allow_forwarding_via_token does not prevent this 412.
  if (index?.missingOn.has(node)) return `412 from ${node}`
  if (!token.missingOn.has(node)) return `200 from ${node}`
  return model.forwardsNewTokens ? `200 from ${ACTIVE}` : `412 from ${node}`
}

async function send(cluster: TestCluster, { node, token, index }: Read): Promise<string> {
  const headers = { 'X-Vault-Token': token.value, ...(index && { 'X-Vault-Index': index.value }) }
  const response = await fetch(`${cluster.address(node)}/v1/auth/token/lookup-self`, { headers })
  await response.text()
  return `${response.status} from ${response.headers.get('X-Fourtwelve-Served-By')}`
}

async function catchUp(model: Model, cluster: TestCluster, standby: string): Promise<void> {
  await cluster.waitUntilApplied(standby)
  model.held.delete(standby)
  for (const write of [...model.tokens, ...model.indexes]) write.missingOn.delete(standby)
}

type Command = fc.AsyncCommand<Model, TestCluster>

const createToken = (type: string): Command => ({
  toString: () => `create a ${type} token`,
  check: () => true,
  async run(model, cluster) {
    const response = await fetch(`${cluster.address(ACTIVE)}/v1/auth/token/create`, {
      method: 'POST',
      headers: { 'X-Vault-Token': cluster.token },
      body: JSON.stringify({ type, policies: ['default'] }),
    })
    expect(response.status).toBe(200)
    const { auth } = (await response.json()) as { auth: { client_token: string } }
    const index = response.headers.get('X-Vault-Index')
    // A batch token is not stored, so it has no index, and no standby can be missing it.
    expect(index === null).toBe(type === 'batch')
    const missingOn = new Set(type === 'batch' ? [] : model.held)
    model.tokens.unshift({ value: auth.client_token, missingOn })
    if (index !== null) model.indexes.unshift({ value: index, missingOn })
    for (const standby of STANDBYS) if (!model.held.has(standby)) await cluster.waitUntilApplied(standby)
  },
})

const hold = (standby: string): Command => ({
  toString: () => `hold ${standby}`,
  check: (model) => !model.held.has(standby),
  async run(model, cluster) {
    await cluster.hold(standby)
    model.held.add(standby)
  },
})

const release = (standby: string): Command => ({
  toString: () => `release ${standby}`,
  check: (model) => model.held.has(standby),
  async run(model, cluster) {
    await cluster.release(standby)
    await catchUp(model, cluster, standby)
  },
})

/** Reads with one of the model's tokens, and optionally one of its indexes. Position 0 is the newest. */
const read = (node: string, tokenAt: number, indexAt: number | null, retries: number): Command => ({
  toString: () =>
    `read on ${node} with tokens[${tokenAt}]` +
    (indexAt === null ? '' : ` and indexes[${indexAt}]`) +
    (retries === 0 ? '' : ` (retries: ${retries})`),
  check: (model) => tokenAt < model.tokens.length && (indexAt === null || indexAt < model.indexes.length),
  async run(model, cluster) {
    const index = indexAt === null ? undefined : model.indexes[indexAt]
    const request = { node, token: model.tokens[tokenAt] as Write, index }
    const predicted = predict(model, request)
    if (predicted.startsWith('412') && retries > 0) {
      // The hold now ends by itself after this many 412s, so exactly the last retry must succeed.
      await cluster.hold(node, { rejections: retries })
      for (let attempt = 0; attempt < retries; attempt++) expect(await send(cluster, request)).toBe(predicted)
      await catchUp(model, cluster, node)
    }
    expect(await send(cluster, request)).toBe(predict(model, request))
  },
})

const anyStandby = fc.constantFrom(...STANDBYS)
const anyNode = fc.constantFrom(...STANDBYS, ACTIVE)
const anyRead = fc.tuple(anyNode, fc.nat(2), fc.option(fc.nat(2), { freq: 2 }), fc.constantFrom(0, 0, 0, 1, 2))
const anyCommand = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom('service', 'service', 'batch').map(createToken) },
  { weight: 3, arbitrary: anyStandby.map(hold) },
  { weight: 1, arbitrary: anyStandby.map(release) },
  { weight: 8, arbitrary: anyRead.map((choices) => read(...choices)) },
)

test.each([false, true])(
  'the model predicts every response (forwarding: %s)',
  { timeout: 120_000 },
  async (forwardsNewTokens) => {
    await using cluster = await startCluster({
      lag: '0s',
      replication: {
        ...(forwardsNewTokens && { allow_forwarding_via_token: 'new_token' }),
        // By default, a standby on hold would delay each forwarded response for 2 s.
        best_effort_wal_wait_duration: '1ms',
      },
    })
    const property = fc.asyncProperty(fc.commands([anyCommand], { maxCommands: 50, size: 'max' }), async (commands) => {
      await cluster.release('all')
      await cluster.waitUntilApplied('all')
      const model: Model = { forwardsNewTokens, held: new Set(), tokens: [], indexes: [] }
      await fc.asyncModelRun(() => ({ model, real: cluster }), commands)
    })
    await fc.assert(property, { numRuns: 15 })
  },
)
