/** A TCP proxy on loopback that delays or holds what its clients send. What comes back passes at once. */

import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

export interface DelayProxy {
  readonly port: number
  /** Delays the bytes that arrive from now on, and keeps their order. */
  delay(ms: number): void
  hold(): void
  release(): void
  close(): void
}

export async function startDelayProxy(target: number): Promise<DelayProxy> {
  const sockets = new Set<Socket>()
  let delayMs = 0
  let held: { readonly released: Promise<void>; release(): void } | null = null
  const server = createServer({ noDelay: true }, (from) => {
    const to = connect({ host: '127.0.0.1', port: target, noDelay: true })
    let queue = Promise.resolve()
    const pass = async (before: Promise<void>, bytes: Buffer): Promise<void> => {
      await Promise.all([before, held?.released, delayMs > 0 ? sleep(delayMs) : null])
      to.write(bytes)
    }
    from.on('data', (bytes: Buffer) => (queue = pass(queue, bytes)))
    to.pipe(from)
    const close = (): void => {
      for (const socket of [from, to]) if (sockets.delete(socket)) socket.destroy()
    }
    for (const socket of [from, to]) sockets.add(socket.on('error', close).on('close', close).unref())
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  const address = server.address()
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    delay: (ms) => void (delayMs = ms),
    hold() {
      if (held !== null) return
      let release: (() => void) | undefined
      held = { released: new Promise((resolve) => (release = resolve)), release: () => release?.() }
    },
    release() {
      held?.release()
      held = null
    },
    close() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
