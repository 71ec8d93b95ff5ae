/** Write outages, measured from hand-made records: three nodes, with n0 active at the start. */

import {
  DIGEST_START,
  milliseconds,
  nodeId,
  term,
  walIndex,
  type HistoryRecord,
  type NodeId,
} from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { WriteOutages } from '../dist/evaluate/write-outages.js'

const [N0, N1, N2] = [nodeId(0), nodeId(1), nodeId(2)]

const put = (id: number, ms: number, node: NodeId): HistoryRecord => ({
  kind: 'call',
  t: milliseconds(ms),
  id,
  op: id,
  attempt: 1,
  session: 's',
  node,
  method: 'PUT',
  path: 'secret/data/a',
  token: { type: 'none' },
  index: [],
  forward: '',
})
const entry = (request: number, ms: number, node: NodeId = N0): HistoryRecord => ({
  kind: 'entry',
  t: milliseconds(ms),
  node,
  term: term(1),
  index: walIndex(request),
  request: String(request),
  key: 'a',
  keys: 1,
  deleted: false,
  digest: DIGEST_START,
})
const commit = (index: number, ms: number, node: NodeId = N0): HistoryRecord => ({
  kind: 'commit',
  t: milliseconds(ms),
  node,
  index: walIndex(index),
})
const reply = (id: number, ms: number, status: number): HistoryRecord => ({
  kind: 'reply',
  t: milliseconds(ms),
  id,
  status,
  errors: [],
  index: null,
  token: null,
})
const lead = (ms: number, node: NodeId): HistoryRecord => ({
  kind: 'lead',
  t: milliseconds(ms),
  node,
  term: term(2),
  index: walIndex(9),
})
const kill = (ms: number, target: NodeId): HistoryRecord => ({
  kind: 'fault',
  t: milliseconds(ms),
  fault: 'kill',
  target,
  note: '',
})
const resign = (ms: number, node: NodeId): HistoryRecord => ({
  kind: 'resign',
  t: milliseconds(ms),
  node,
  term: term(1),
})
/** Puts a record into the first 500 ms, in which a write hangs on the standby n2. */
const whileWriteHangs = (record: HistoryRecord): readonly HistoryRecord[] => [put(1, 0, N2), record, reply(1, 500, 200)]

test.each<[string, number, readonly HistoryRecord[]]>([
  [
    'not while a slow standby delays its own responses, because others can write',
    1,
    [put(1, 0, N1), entry(1, 0), commit(1, 1), reply(1, 301, 200), put(2, 302, N0), entry(2, 302), commit(2, 303)],
  ],
  ['not while one standby cannot forward', 0, [put(1, 0, N1), reply(1, 300, 500), put(2, 400, N1), reply(2, 900, 307)]],
  [
    'while the winner of an election is not active yet, even if clients write only to other nodes',
    6_000,
    [
      lead(0, N1),
      put(1, 1_000, N2),
      reply(1, 1_000, 307),
      { ...entry(0, 6_900, N1), key: 'core/leader' },
      put(2, 7_000, N2),
      entry(2, 7_000, N1),
      commit(2, 7_000, N1),
    ],
  ],
  ['while the active node fails', 400, [put(1, 100, N0), reply(1, 101, 503), put(2, 499, N0), reply(2, 500, 200)]],
  [
    'while the active node cannot commit what a standby has forwarded',
    500,
    [put(1, 0, N1), entry(1, 100), commit(1, 600), reply(1, 900, 200)],
  ],
  [
    'from the loss of the active node until a write succeeds on the next one, wherever clients write',
    1_500,
    [
      put(1, 100, N2),
      kill(500, N0),
      reply(1, 700, 500),
      lead(1_900, N1),
      put(2, 1_990, N2),
      entry(2, 1_995, N1),
      commit(2, 2_000, N1),
    ],
  ],
  [
    'not after that, although a write still hangs on a node that was cut off',
    1_100,
    [
      put(1, 100, N0),
      lead(1_000, N1),
      put(2, 1_100, N1),
      entry(2, 1_100, N1),
      commit(2, 1_200, N1),
      put(3, 9_000, N1),
      entry(3, 9_000, N1),
      commit(3, 9_001, N1),
      reply(1, 9_500, 0),
    ],
  ],
  ['until the last write, if none succeeds', 800, [put(1, 100, N0), reply(1, 200, 500), put(2, 900, N0)]],
  ['from the kill of the active node', 400, whileWriteHangs(kill(100, N0))],
  ['not from the kill of a standby', 0, whileWriteHangs(kill(100, N1))],
  [
    'not from a fault that leaves the active node running',
    0,
    whileWriteHangs({ ...kill(100, N0), fault: 'slow-disk' }),
  ],
  ['from the resignation of the active node', 400, whileWriteHangs(resign(100, N0))],
  ['not from the resignation of a former one', 0, whileWriteHangs(resign(100, N1))],
  ['not while a read hangs', 0, [{ ...put(1, 0, N0), method: 'GET' }, reply(1, 500, 200)]],
  ['not after a 403', 0, [put(1, 0, N0), reply(1, 0, 403), put(2, 500, N0)]],
  ...[0, 307, 412, 429].map((status) => [
    `after the status ${status}`,
    500,
    [put(1, 0, N0), reply(1, 0, status), put(2, 500, N0)],
  ]),
  ['from the earliest write that fails', 500, [put(1, 0, N0), put(2, 100, N0), reply(2, 200, 500), reply(1, 500, 500)]],
])('writes are unavailable %s', (_, expected, records) => {
  const outages = new WriteOutages(N0)
  for (const record of records) outages.observe(record)
  expect(outages.longest()).toBe(milliseconds(expected))
})
