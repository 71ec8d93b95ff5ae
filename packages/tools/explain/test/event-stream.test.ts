/** The errors of Vault Proxy about its event stream, and the last lines of an explanation. */

import { PLAIN } from '@fourtwelve/text'
import { expect, test } from 'vitest'
import { conclude, explain, listMessages } from '../dist/index.js'

/** Vault Proxy 1.19.0 logged this line. */
const LOGGED =
  '2026-12-27T08:48:30.000Z [ERROR] proxy.cache.staticsecretcacheupdater: error occurred during streaming static secret cache update events: err="received 404 when opening web socket to ws://127.0.0.1:57331/v1/sys/events/subscribe/kv%2A?json=true&namespaces=%2A, ensure Vault is Enterprise version 1.16 or above"'

test('a Proxy without its event stream can return stale secrets, which is no lag', () => {
  const explanation = explain(LOGGED)
  expect(explanation.errors[0]).toMatchObject({ name: 'event-stream-failed', lag: 'no', from_vault: true })
  expect(explanation.errors[0]?.meaning).toContain('stale secrets')
})

test('several errors are listed again, with those of lag first', () => {
  const behind = 'Vault: required index state not present\n'
  expect(listMessages(explain(behind), PLAIN)).toEqual([])
  expect(listMessages(explain(`Vault is sealed\n${behind}${behind}`), PLAIN)).toEqual([
    'Summary',
    '  lag      required index state not present (2 times)',
    '  not lag  Vault is sealed',
  ])
})

test('a 412 ends with the next commands and the cause', () => {
  expect(conclude(explain('required index state not present'))).toEqual({
    hints: [expect.stringContaining('fourtwelve probe'), expect.stringContaining('fourtwelve compare')],
    verdict: ['Lag is the usual cause of this message.'],
  })
})
