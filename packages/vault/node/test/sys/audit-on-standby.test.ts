/** Which node logs a write that a standby has begun to handle (docs/vault/system.md#audit). */

import { expect, test } from 'vitest'
import { NodeGroup, post } from '../node-group.ts'

const DEVICE = post('sys/audit/file', { type: 'file', options: { file_path: 'discard' } })

test.each([
  ['both nodes log a write that is forwarded', 0, ['request', 'request from n1:8200', 'response from n1:8200']],
  ['only the standby logs a write that it refuses', 1, ['request', 'response']],
])('%s', (_, cas, expected) => {
  const group = new NodeGroup({ given: [DEVICE] })
  const before = group.auditLines.length
  group.begin(1, group.request('POST', 'secret/data/a', { json: { options: { cas }, data: {} } }))
  group.catchUp()
  const entries = group.auditLines.slice(before).map((line) => JSON.parse(line))
  expect(entries.map(({ type, forwarded_from }) => (forwarded_from ? `${type} from ${forwarded_from}` : type))).toEqual(
    expected,
  )
})
