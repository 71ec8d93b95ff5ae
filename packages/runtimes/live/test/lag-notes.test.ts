/** A standby posts its 403s to the active node, which judges a limited number of them at once. */

import { randomUUID } from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { NodeGroup, tokenIn } from '../../../vault/node/test/node-group.ts'
import { openLagNotes, type LagNote } from '../dist/node/lag-notes.js'

/** To find out whether lag caused a 403, `lag-notes.ts` copies the stored keys, at most this many at once. */
const COPIED_KEYS_MAX = 200_000
const STORED_KEYS = 20_000
const JUDGED_MAX = COPIED_KEYS_MAX / STORED_KEYS
const FLOOD_SIZE = 50

test('of a flood of 403s, the active node judges only the first, and then judges new ones again', () => {
  const group = new NodeGroup()
  const notes: LagNote[] = []
  const setup = { channel: randomUUID(), rootToken: group.rootToken }
  const [active, standby] = [0, 1].map((at) =>
    openLagNotes(setup, group.node(at), group.crypto, (note) => notes.push(note)),
  )
  onTestFinished(() => [active, standby].forEach((each) => each.close()))
  group.ask(0, 'PUT', 'sys/policies/acl/app', { json: { policy: 'path "secret/*" { capabilities = ["read"] }' } })
  const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { type: 'batch', policies: ['app'] } }))
  const { store } = group.active
  while (store.size < STORED_KEYS) store.setIn('filler/', String(store.size), {})
  const request = group.request('GET', 'secret/data/app', { token })
  const response = group.send(1, request)
  const countCauses = (denials: number) => {
    for (let id = 0; id < denials; id++) standby.noteResponse(id, request, response, group.now)
    active.judgePosted()
    const causes = [...new Map(notes.splice(0).map(({ id, cause }) => [id, cause])).values()]
    return ['lag', 'unknown'].map((cause) => causes.filter((each) => each === cause).length)
  }
  expect(countCauses(FLOOD_SIZE)).toEqual([JUDGED_MAX, FLOOD_SIZE - JUDGED_MAX])
  expect(countCauses(1)).toEqual([1, 0])
})
