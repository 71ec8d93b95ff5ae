/**
 * Compares the messages of Raft's hard cases with the files in `transcripts/`. After a change to replication, rewrite
 * the files with `npx vitest run raft/test/transcripts -u`, and read their diff.
 */

import { seconds } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { withConfig } from '../../node/test/node-group.ts'
import { contents, put, withElections } from './election-group.ts'
import { TranscribedGroup } from './transcribed-group.ts'

function writeEachSecond(group: TranscribedGroup, values: readonly number[]): void {
  for (const value of values) {
    group.pass(seconds(1))
    put(group, 0, value)
    group.catchUp()
  }
}

function reconnect(group: TranscribedGroup): void {
  group.pass(seconds(1))
  group.heal(0, 2)
  group.catchUp()
}

test('a standby that reconnects', async () => {
  const group = new TranscribedGroup({ standbys: 2 })
  group.note('n2 is cut off from the leader n0, which commits two writes with n1.')
  group.cut(0, 2)
  writeEachSecond(group, [1, 2])
  group.note('n2 reconnects, and gets the entries and the original time of each commit.')
  reconnect(group)
  expect(contents(group, 2)).toEqual(contents(group, 0))
  await expect(group.transcript).toMatchFileSnapshot('transcripts/reconnect.txt')
})

test('a failover with a lost commit time', async () => {
  const group = new TranscribedGroup({ standbys: 2, config: withElections({}) })
  group.live(seconds(1))
  group.note('The leader n0 writes at 1s and commits at 2s. Only n1 gets the entry.')
  const write = put(group, 0, 1)
  const written = contents(group, 0)
  group.flush(0)
  group.deliver(0, 1)
  group.pass(seconds(1))
  group.flush(1)
  group.deliver(1, 0)
  expect(group.responseTo(write)?.reply.status).toBe(204)
  group.note('n0 crashes before its commit message arrives. The next leader uses the time of the write instead.')
  group.kill(0)
  expect(group.elect()).toBe(1)
  expect([...contents(group, 2)]).toEqual(expect.arrayContaining([...written]))
  await expect(group.transcript).toMatchFileSnapshot('transcripts/lost-commit-time.txt')
})

test('a snapshot', async () => {
  const group = new TranscribedGroup({ standbys: 2, config: withConfig({}, { logshipper_buffer_length: 2 }) })
  group.note('n2 is cut off from the leader n0, which commits more entries than its log keeps.')
  group.cut(0, 2)
  writeEachSecond(group, [1, 2, 3])
  group.note('n2 reconnects, and gets a snapshot.')
  reconnect(group)
  group.note('The next write reaches n2 as an entry again.')
  writeEachSecond(group, [4])
  expect(contents(group, 2)).toEqual(contents(group, 0))
  await expect(group.transcript).toMatchFileSnapshot('transcripts/snapshot.txt')
})
