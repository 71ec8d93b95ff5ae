/** Tracks the operations of a live cluster, so that a stop leaves no thread and no file behind. */

export interface OperationTracker {
  /** Throws if the cluster is stopped, or `refuseAll` was called. */
  requireRunning(): void
  run(work: () => Promise<void>): Promise<void>
  /** Makes all later operations fail with this error. */
  refuseAll(error: Error): void
  /** Refuses later operations, waits for those in progress, and then ends the cluster once. */
  readonly stop: () => Promise<void>
}

export function createOperationTracker(end: () => Promise<void>): OperationTracker {
  const operations = new Set<Promise<void>>()
  let stopped: Promise<void> | null = null
  let refusal: Error | null = null
  const requireRunning = (): void => {
    if (stopped !== null) throw new Error('the cluster is stopped')
    if (refusal !== null) throw refusal
  }
  return {
    requireRunning,
    async run(work) {
      requireRunning()
      const operation = work()
      operations.add(operation)
      await operation.finally(() => operations.delete(operation))
      requireRunning()
    },
    refuseAll: (error) => void (refusal = error),
    stop: () => (stopped ??= Promise.allSettled(operations).then(end)),
  }
}
