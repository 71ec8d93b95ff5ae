/** Which requests count as hasty retries. Whole programs are in verdicts/cases/hasty-retries.txt. */

import { dialectOf } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { ExchangeLog, type Position } from '../dist/gateway/exchanges.js'
import { createLocator, listPositions } from '../dist/gateway/positions.js'

const [GATEWAY, LEADER] = ['http://gateway', 'http://n0']

/** Sends one request to each address without a wait. Each request gets `status`, and a 307 points to LEADER. */
function send(status: number, addresses: readonly string[], positions: readonly Position[] = []) {
  const log = new ExchangeLog(dialectOf({}), createLocator(positions))
  const headers = status === 307 ? ['Location', `${LEADER}/v1/a`] : []
  for (const address of addresses) {
    const arrival = log.describe({ method: 'GET', target: '/v1/a', headers: [] }, 0, 0, { address, addressee: null })
    log.add(arrival, { status, headers, body: null }, { node: 'n0', at: 0, isAbandoned: false })
  }
  return log.all
}

test('following a redirect is no retry, but repeating the request at the old address is one', () => {
  const exchanges = send(307, [GATEWAY, LEADER, LEADER, GATEWAY, LEADER])
  expect(exchanges.map(({ hastyRetries }) => hastyRetries)).toEqual([0, 0, 0, 1, 1])
})

test('an error that the request also gets without faults needs no wait', () => {
  const positions = listPositions(send(500, [GATEWAY]))
  const countHasty = (status: number) => send(status, [GATEWAY, GATEWAY], positions)[1].hastyRetries
  expect([countHasty(500), countHasty(503)]).toEqual([0, 1])
})
