/** Two ends of real message ports. */

import { MessageChannel } from 'node:worker_threads'
import { nodeId, vaultRequest } from '@fourtwelve/protocol'
import type { PeerMessage } from '@fourtwelve/vault-node'
import { afterEach, describe, expect, test } from 'vitest'
import { until } from '../../../../test/kit/waiting.ts'
import { createNodeLinks, type NodeLinks } from '../src/node/node-links.ts'
import { createRowCache } from '../src/storage/row-cache.ts'

const [n0, n1] = [nodeId(0), nodeId(1)]
const forward = (call: number): PeerMessage => ({
  kind: 'forward',
  call,
  id: call,
  request: vaultRequest('GET', 'sys/health'),
})

interface End {
  readonly links: NodeLinks
  /** Received calls, and events of the link. */
  readonly heard: (number | string)[]
}

function end(): End {
  const heard: (number | string)[] = []
  const links = createNodeLinks(() => ({
    receive: (_from, message) => heard.push('call' in message ? message.call : message.kind),
    loseCall: (call) => heard.push(`lost ${call}`),
    connected: (peer) => heard.push(`connected ${peer}`),
    disconnected: (peer) => heard.push(`disconnected ${peer}`),
  }))
  return { links, heard }
}

const ends: End[] = []
afterEach(() => {
  for (const { links } of ends.splice(0)) for (const peer of [n0, n1]) links.leave(peer)
})

function joined(): readonly [End, End] {
  const pair = [end(), end()] as const
  ends.push(...pair)
  join(pair)
  return pair
}

function join([a, b]: readonly [End, End]): void {
  const { port1, port2 } = new MessageChannel()
  a.links.join(n1, port1)
  b.links.join(n0, port2)
}

const say = ({ links }: End, to: typeof n0, call: number): void => {
  links.send(to, forward(call))
  links.flush(createRowCache())
}

/** Waits until the other end has received this many. */
async function waitForMessages({ heard }: End, length: number): Promise<void> {
  await until(() => heard.length >= length, { interval: 2 })
}

describe('a link with delayed requests', () => {
  test('keeps the order of requests when the delay gets shorter or ends', async () => {
    const [a, b] = joined()
    a.links.setForwarding(60_000, false)
    say(a, n1, 1)
    a.links.setForwarding(30, false)
    say(a, n1, 2)
    a.links.setForwarding(0, false)
    say(a, n1, 3)
    await waitForMessages(b, 3)
    expect(b.heard).toEqual([1, 2, 3])
  })

  test('loses waiting requests when it is closed, and a new link does not send them', async () => {
    const pair = joined()
    const [a, b] = pair
    a.links.setForwarding(20, false)
    say(a, n1, 1)
    join(pair)
    say(a, n1, 2)
    await waitForMessages(b, 1)
    await new Promise((later) => setTimeout(later, 40))
    expect(b.heard).toEqual([2])
  })

  test('loses waiting requests when it is cut, even if it is healed before the delay is over', async () => {
    const [a, b] = joined()
    a.links.setForwarding(20, false)
    say(a, n1, 1)
    a.links.cut(n1)
    a.links.heal(n1)
    say(a, n1, 2)
    await waitForMessages(b, 1)
    await new Promise((later) => setTimeout(later, 40))
    expect(b.heard).toEqual([2])
  })
})

describe('a node that drops incoming messages', () => {
  test('is disconnected for the other one, until both reconnect', async () => {
    const [a, b] = joined()
    b.links.dropIncoming(n0)
    say(a, n1, 1)
    await waitForMessages(a, 1)
    expect(a.heard).toEqual(['disconnected n1'])
    say(a, n1, 2)
    await new Promise((later) => setTimeout(later, 10))
    expect(b.links.restoreIncoming()).toEqual([n0])
    await waitForMessages(a, 3)
    say(a, n1, 3)
    await waitForMessages(b, 1)
    expect(a.heard).toEqual(['disconnected n1', 'disconnected n1', 'connected n1'])
    expect(b.heard).toEqual([3])
  })

  test('does not reconnect over a link that was cut meanwhile', () => {
    const [, b] = joined()
    b.links.dropIncoming(n0)
    b.links.cut(n0)
    expect(b.links.restoreIncoming()).toEqual([])
  })
})
