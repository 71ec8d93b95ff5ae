import { walIndex } from '@fourtwelve/protocol'
import { describe, test } from 'vitest'
import { checking } from '../checking.ts'
import { call, indexValue, reply, withSwitches } from '../history.ts'
import { E0, started, W0, W1, written } from '../two-clusters.ts'
import { NO_TOKEN } from './rejected-request.ts'

const { expectNotExercised, expectViolated } = checking('412-justified')

const OF_EAST = indexValue(6, { replicated: 6 })
const WRITTEN = [
  ...started(withSwitches({ invalid_index: 'ignore' })),
  call(1, 10, E0, { method: 'POST' }),
  ...written(11, E0, 6, { request: '1' }),
  reply(1, 12, 200, E0, 5, { index: OF_EAST }),
]

const changeRole = (id, node, path, index, status = 204) => [
  call(id, id * 10, node, { method: 'POST', path: `sys/replication/performance/${path}` }),
  ...written(id * 10, node, index, { request: String(id) }),
  reply(id, id * 10 + 1, status, node, index - 1, { lastWritten: walIndex(index) }),
]
const PROMOTED = [...WRITTEN, ...changeRole(2, W0, 'secondary/promote', 6)]
const rejectAt = (applied) => [call(9, 90, W1, { ...NO_TOKEN, index: [OF_EAST] }), reply(9, 91, 412, W1, applied)]

describe("412-justified for a former primary's index, if servers ignore those of other clusters", () => {
  test('ignores a node that has not applied the promotion', () => expectNotExercised([...PROMOTED, ...rejectAt(5)]))

  test('is violated by a node that has applied it, whatever becomes of the former primary', () => {
    expectViolated([...PROMOTED, ...rejectAt(6)], 'an X-Vault-Index of another cluster is ignored')
    expectViolated([...PROMOTED, ...changeRole(3, E0, 'primary/demote', 7), ...rejectAt(6)])
  })

  test('ignores a cluster whose promotion was refused, or that was demoted again', () => {
    expectNotExercised([...WRITTEN, ...changeRole(2, W0, 'secondary/promote', 6, 403), ...rejectAt(6)])
    expectNotExercised([...PROMOTED, ...changeRole(3, W0, 'primary/demote', 7), ...rejectAt(7)])
  })
})
