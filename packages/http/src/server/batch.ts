/**
 * Work of one kind, done together at the end of a turn of the event loop. A server that reads all requests, then
 * handles them, then writes all responses keeps its code in the processor's caches. `npm run bench` shows what it
 * saves: with one connection, a batch has one request.
 */

/** The rest follows in the next turn, so that a node flushes some writes while it handles others. */
const TASKS_PER_TURN = 32

/** Returns the function that adds a task. Tasks run in their order. */
export function createBatch(): (task: () => void) => void {
  /** At most one for each connection. */
  const tasks: (() => void)[] = []
  const run = (): void => {
    const due = tasks.splice(0, TASKS_PER_TURN)
    const hasMore = tasks.length > 0
    for (const task of due) task()
    if (hasMore) setImmediate(run)
  }
  return (task) => {
    if (tasks.push(task) === 1) setImmediate(run)
  }
}
