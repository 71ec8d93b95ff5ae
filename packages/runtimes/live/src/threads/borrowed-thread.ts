/** Borrows a spare thread for other work than a node's. The thread replies once to each message. */

import { returnThread, takeThread } from './spare-threads.ts'

/** A borrowed thread replies with null if it has done its work, and otherwise with the error's message. */
export type ThreadReply = string | null

export interface BorrowedThread<Message> {
  /** Sends a message, and waits for the reply. Rejects if the work fails or the thread ends. Calls must not overlap. */
  ask(message: Message): Promise<void>
  /** Keeps the thread for the next borrower, unless it has ended. */
  giveBack(): void
}

/** `onCrash` is called if the thread ends while no call of `ask` is waiting. */
export function borrowThread<Message>(entry: URL, onCrash: (error: Error) => void): BorrowedThread<Message> {
  const thread = takeThread(entry)
  let crash: Error | null = null
  let waiting: ((error: Error | null) => void) | null = null
  const end = (error: Error): void => {
    if (crash !== null) return
    crash = error
    if (waiting === null) onCrash(error)
    else waiting(error)
  }
  thread.worker
    .on('message', (reply: ThreadReply) => waiting?.(reply === null ? null : new Error(reply)))
    .on('error', end)
    .on('exit', () => end(new Error('a thread has ended unexpectedly')))
  return {
    ask: (message) =>
      new Promise((resolve, reject) => {
        if (crash !== null) return reject(crash)
        waiting = (error) => {
          waiting = null
          if (error === null) resolve()
          else reject(error)
        }
        thread.worker.postMessage(message)
      }),
    giveBack() {
      if (crash === null) returnThread(thread)
    },
  }
}

/** Returns the reply that a borrowed thread sends after `work`. */
export const toReply = (work: Promise<unknown>): Promise<ThreadReply> =>
  work.then(
    () => null,
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  )
