/**
 * The links of a node to the others: message ports, with one batch for each turn of the event loop.
 *
 * Invariants:
 * - A fault can delay or fail only requests (forwarded requests and RPCs). A network delay applies to the whole lane
 *   `calls`, which also has their replies. The delayed messages arrive in order, and so does everything else.
 * - What was on its way when a link was cut or closed never arrives, not even on a later link.
 */

import type { MessagePort } from 'node:worker_threads'
import { MICROS_PER_MS, type Micros, type NodeId } from '@fourtwelve/protocol'
import { laneOf, type PeerMessage, type Snapshot } from '@fourtwelve/vault-node'
import { unpackReceived, type RowCache } from '../storage/row-cache.ts'
import { packPairs, unpackPairs } from '../storage/rows.ts'

/**
 * Notifies a peer that the sender has begun to drop its messages, or accepts them again. The peer treats this as a lost
 * or a new connection.
 */
type Notice = { readonly kind: 'drops' | 'accepts' }

/** A message on a port: log entries and snapshots are encoded. */
type WireMessage =
  | Notice
  | PlainMessage
  | (Omit<Extract<PeerMessage, { kind: 'append' }>, 'entries'> & { readonly rows: readonly Uint8Array[] })
  | (Omit<Extract<PeerMessage, { kind: 'snapshot' }>, 'snapshot'> & {
      readonly snapshot: Omit<Snapshot, 'values'> & { readonly pairs: Uint8Array }
    })

export interface NodeLinks {
  send(to: NodeId, message: PeerMessage): void
  /** Sends the messages that were queued in this iteration of the event loop. */
  flush(rows: RowCache): void
  /** Adds a link to a node that has started. */
  join(to: NodeId, port: MessagePort): void
  /** Removes the link to a node that has exited. */
  leave(to: NodeId): void
  leaveAll(): void
  cut(to: NodeId): void
  /** Silently loses outgoing messages. */
  dropOutgoing(to: NodeId): void
  heal(to: NodeId): void
  /** Delays forwarded requests and RPCs, or makes them fail. */
  setForwarding(delayMs: number, fails: boolean): void
  /** Drops incoming messages. Both ends notice that the connection is lost. */
  dropIncoming(to: NodeId): void
  /** Ends `dropIncoming` on all links. Returns the nodes that are reachable again. */
  restoreIncoming(): readonly NodeId[]
  isCut(to: NodeId): boolean
  isJoined(to: NodeId): boolean
}

export interface LinkEvents {
  receive(from: NodeId, message: PeerMessage): void
  loseCall(call: number): void
  connected(peer: NodeId): void
  disconnected(peer: NodeId): void
}

type PlainMessage = Exclude<PeerMessage, { kind: 'append' | 'snapshot' }>

const isInCallsLane = (message: PeerMessage): message is PlainMessage => laneOf(message) === 'calls'

interface Link {
  readonly port: MessagePort
  outbox: PeerMessage[]
  /**
   * The delayed messages, in order. The node's limit on pending calls bounds their number. The times are in
   * milliseconds, and `earliest` is the arrival without a fault.
   */
  delayed: { readonly message: PlainMessage; readonly earliest: number; due: number }[]
  timer: NodeJS.Timeout | null
  dropsIncoming: boolean
}

export function createNodeLinks(events: () => LinkEvents, drawNetworkDelay?: () => Micros): NodeLinks {
  const links = new Map<NodeId, Link>()
  const cuts = new Set<NodeId>()
  const dropped = new Set<NodeId>()
  const isLost = (to: NodeId): boolean => cuts.has(to) || dropped.has(to)
  let delayMs = 0
  let fails = false

  /** Sends the messages whose delay is over, and sets a timer for the next. */
  const sendDelayed = (to: NodeId, link: Link): void => {
    if (link.timer !== null) clearTimeout(link.timer)
    link.timer = null
    const now = performance.now()
    const later = link.delayed.findIndex(({ due }) => due > now)
    const due = link.delayed.splice(0, later === -1 ? link.delayed.length : later)
    if (due.length > 0 && !isLost(to)) link.port.postMessage(due.map(({ message }): WireMessage => message))
    const [next] = link.delayed
    if (next !== undefined) link.timer = setTimeout(() => sendDelayed(to, link), Math.ceil(next.due - now))
  }

  const discard = (link: Link | undefined): void => {
    if (link === undefined) return
    link.outbox = []
    link.delayed = []
    if (link.timer !== null) clearTimeout(link.timer)
    link.timer = null
  }

  const leave = (to: NodeId): void => {
    const link = links.get(to)
    discard(link)
    link?.port.close()
    links.delete(to)
  }

  const notify = (to: NodeId, link: Link, kind: Notice['kind']): void => {
    if (!isLost(to)) link.port.postMessage([{ kind } satisfies WireMessage])
  }

  const receive = (from: NodeId, link: Link, message: WireMessage): void => {
    switch (message.kind) {
      case 'drops':
        return events().disconnected(from)
      case 'accepts':
        events().disconnected(from)
        return events().connected(from)
      default:
        for (const part of fromWire(message)) if (!link.dropsIncoming) events().receive(from, part)
    }
  }

  return {
    send(to, message) {
      const isCall = message.kind === 'forward' || message.kind === 'handle' || message.kind === 'call'
      if (isCall && fails) {
        const { call } = message
        setImmediate(() => events().loseCall(call))
        return
      }
      const link = links.get(to)
      if (link === undefined) return
      const isDelayed = drawNetworkDelay !== undefined || (isCall && (delayMs > 0 || link.delayed.length > 0))
      if (!isDelayed || !isInCallsLane(message)) return void link.outbox.push(message)
      const earliest = performance.now() + (drawNetworkDelay?.() ?? 0) / MICROS_PER_MS
      link.delayed.push({ message, earliest, due: earliest + (isCall ? delayMs : 0) })
      if (link.timer === null) sendDelayed(to, link)
    },
    flush(rows) {
      for (const [to, link] of links) {
        if (link.outbox.length === 0) continue
        const batch = link.outbox
        link.outbox = []
        if (!isLost(to)) link.port.postMessage(batch.map((message) => toWire(message, rows)))
      }
    },
    join(to, port) {
      leave(to)
      const link: Link = { port, outbox: [], delayed: [], timer: null, dropsIncoming: false }
      links.set(to, link)
      port.on('message', (batch: readonly WireMessage[]) => {
        for (const message of batch) {
          if (cuts.has(to) || links.get(to) !== link) return
          receive(to, link, message)
        }
      })
    },
    leave,
    leaveAll() {
      for (const to of links.keys()) leave(to)
    },
    cut(to) {
      cuts.add(to)
      discard(links.get(to))
    },
    dropOutgoing: (to) => void dropped.add(to),
    heal(to) {
      cuts.delete(to)
      dropped.delete(to)
    },
    setForwarding(delay, isFailing) {
      delayMs = delay
      fails = isFailing
      // Shorten the wait of queued requests to at most the new delay, so that the due times stay in order.
      const latest = performance.now() + delay
      for (const [to, link] of links) {
        for (const one of link.delayed) one.due = Math.min(one.due, Math.max(one.earliest, latest))
        sendDelayed(to, link)
      }
    },
    dropIncoming(to) {
      const link = links.get(to)
      if (link === undefined || link.dropsIncoming) return
      link.dropsIncoming = true
      notify(to, link, 'drops')
    },
    restoreIncoming() {
      const restored = [...links].filter(([, link]) => link.dropsIncoming)
      for (const [to, link] of restored) {
        link.dropsIncoming = false
        notify(to, link, 'accepts')
      }
      return restored.map(([to]) => to).filter((to) => !cuts.has(to))
    },
    isCut: (to) => cuts.has(to),
    isJoined: (to) => links.has(to),
  }
}

function toWire(message: PeerMessage, cache: RowCache): WireMessage {
  switch (message.kind) {
    case 'append': {
      const { entries, ...rest } = message
      return { ...rest, rows: cache.rowsFor(entries) }
    }
    case 'snapshot': {
      const { values, ...rest } = message.snapshot
      return { ...message, snapshot: { ...rest, pairs: packPairs(values) } }
    }
    default:
      return message
  }
}

/**
 * Decodes a message. An append with several rows becomes one message per row, so that the receiver can store each row's
 * bytes without encoding them again.
 */
function fromWire(message: Exclude<WireMessage, Notice>): readonly PeerMessage[] {
  switch (message.kind) {
    case 'append': {
      const { rows, ...rest } = message
      if (rows.length === 0) return [{ ...rest, entries: [] }]
      return rows.map((bytes) => ({ ...rest, entries: unpackReceived(bytes) }))
    }
    case 'snapshot': {
      const { pairs, ...rest } = message.snapshot
      return [{ ...message, snapshot: { ...rest, values: unpackPairs(pairs) } }]
    }
    default:
      return [message]
  }
}
