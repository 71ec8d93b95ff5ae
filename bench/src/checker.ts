/** Calls per second of the checker: all invariants in one pass, over a history from a simulation. */

import { createHistoryChecker, INVARIANTS } from '@fourtwelve/checker'
import {
  callRecord,
  DEFAULT_SERVER_CONFIG,
  isJsonObject,
  micros,
  milliseconds,
  nodeId,
  replyRecord,
  vaultRequest,
  type HistoryRecord,
  type JsonObject,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { constantLag, oneCluster } from '@fourtwelve/cluster'
import { createSimulation, createFakeCrypto, type SimulationOptions } from '@fourtwelve/simulation'
import { median } from './result.ts'
import { spreadOf, type Row, type Section } from './row.ts'

const CALLS = 50_000
const SESSIONS = 64
const STANDBYS = 3
const THINK = milliseconds(2)

const constant = (value: number): SimulationOptions['flush'] => ({ dist: 'constant', value: micros(value) })

const POLICY =
  'path "secret/*" { capabilities = ["create", "read", "update"] }\npath "auth/token/*" { capabilities = ["create", "update", "read"] }'
const post = (path: string, value: JsonObject): VaultRequest =>
  vaultRequest('POST', path, { body: { kind: 'json', value } })

interface Session {
  readonly name: string
  token: string | null
  index: string | null
  turn: number
}

type Request = (session: Session) => VaultRequest

const read: Request = ({ name }) => vaultRequest('GET', `secret/data/${name}`)
const lookUp: Request = () => vaultRequest('GET', 'auth/token/lookup-self')
/** Each session repeats these requests: many reads and lookups, some writes, few new tokens. */
const MIX: readonly Request[] = [
  () => post('auth/token/create', { policies: ['app'], ttl: '1h' }),
  lookUp,
  ({ name, turn }) => post(`secret/data/${name}`, { data: { turn } }),
  read,
  lookUp,
  read,
  read,
  () => post('auth/token/create', { policies: ['app'], type: 'batch', ttl: '1h' }),
  lookUp,
  read,
  () => post('auth/token/renew-self', {}),
  read,
]

/** Sessions track X-Vault-Index. Standbys lag by 5 ms. */
function makeHistory(): readonly HistoryRecord[] {
  const history: HistoryRecord[] = []
  const simulation = createSimulation({
    scenario: 'bench',
    seed: 1,
    topology: oneCluster(STANDBYS),
    config: DEFAULT_SERVER_CONFIG,
    lag: { default: constantLag(micros(5_000)), links: [] },
    network: { client: constant(100), replication: constant(200), forwarding: constant(500) },
    flush: constant(100),
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
    given: [post('sys/policies/acl/app', { policy: POLICY })],
    rootToken: null,
    crypto: (random) => createFakeCrypto('bench', random),
    observe: (record) => history.push(record),
  })
  let calls = 0
  const loop = (session: Session): void => {
    if (calls >= CALLS) return
    const id = ++calls
    const turn = session.turn++
    const createRequest = MIX[turn % MIX.length] ?? lookUp
    // The first request uses the root token, and creates the token for the others.
    const token = turn % MIX.length === 0 ? simulation.rootToken : session.token
    const request = { ...createRequest(session), token, index: session.index === null ? [] : [session.index] }
    const node = nodeId(id % (STANDBYS + 1))
    history.push(
      callRecord(simulation.now(), {
        id,
        operation: id,
        attempt: 1,
        session: session.name,
        node,
        request,
        remembers: true,
      }),
    )
    simulation.send(node, id, request, (result) => {
      history.push(replyRecord(simulation.now(), { id, request }, result))
      if (result.kind === 'lost') throw new Error(`call ${id} was lost: ${result.reason}`)
      const { index, body } = result.value.reply
      const auth = body?.['auth']
      if (isJsonObject(auth) && auth['token_type'] === 'service' && typeof auth['client_token'] === 'string') {
        session.token = auth['client_token']
      }
      if (index !== null) session.index = index
      simulation.after(THINK, () => loop(session))
    })
  }
  for (let n = 0; n < SESSIONS; n++) loop({ name: `s${n}`, token: simulation.rootToken, index: null, turn: n })
  simulation.run(milliseconds(3_600_000), () => false)
  return history
}

/** Records are parsed in batches just before they are checked, as `fourtwelve check` does. Parsing is not measured. */
const BATCH = 512

const parsed = (lines: readonly string[], from: number): readonly HistoryRecord[] =>
  lines.slice(from, from + BATCH).map((line): HistoryRecord => JSON.parse(line))

/** Microseconds of CPU time per call, including garbage collection in other threads. */
function measure(lines: readonly string[]): number {
  const checker = createHistoryChecker(INVARIANTS)
  let spent = 0
  for (let from = 0; from < lines.length; from += BATCH) {
    const records = parsed(lines, from)
    const began = process.cpuUsage()
    for (const record of records) checker.observe(record)
    const { user, system } = process.cpuUsage(began)
    spent += user + system
  }
  for (const { name, counterexample } of checker.verdicts()) {
    if (counterexample !== undefined)
      throw new Error(`${name} is violated by the benchmark's history: ${counterexample.explanation}`)
  }
  return spent / CALLS
}

function measureParsing(lines: readonly string[]): number {
  const began = process.cpuUsage()
  for (let from = 0; from < lines.length; from += BATCH) parsed(lines, from)
  const { user, system } = process.cpuUsage(began)
  return (user + system) / CALLS
}

/** V8 compiles the rules for the first checker, and again for the second. That nearly doubles the CPU time of a round. */
const WARM_UP_ROUNDS = 3

export function measureChecker(rounds: number): Section {
  const lines = makeHistory().map((record) => JSON.stringify(record))
  for (let round = 0; round < WARM_UP_ROUNDS; round++) measure(lines)
  const played = Array.from({ length: rounds }, () => ({ own: measure(lines), parse: measureParsing(lines) }))
  const row: Row = {
    name: `all ${INVARIANTS.length} invariants`,
    value: Math.round(1e6 / median(played.map(({ own }) => own))),
    unit: 'calls/s',
    ratio: spreadOf(played.map(({ own, parse }) => parse / own)),
    cpuMicros: median(played.map(({ own }) => own)),
    target: { atLeast: 500_000 },
    reason: 'Rebuilding the log, tokens and sessions takes 30% of the time, the rules half, and no rule more than 6%.',
  }
  return {
    title: 'Checker: calls in a second of CPU time. Ratio: to parsing the same records as JSON.',
    rows: [row],
  }
}
