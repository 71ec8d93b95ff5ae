/** Counts the requests of jobs by what they do, so that `import` can say which of them the scenario contains. */

import { isKv, isRead, isUnwrap, isWrite } from '../log/operation.ts'
import type { LoggedStep } from './job.ts'

/** Maps each name from `nameStep` to the number of requests with that name. */
export type RequestCounts = Map<string, number>

/**
 * The most names from `nameStep` that are counted for one job or one group of jobs. Requests with any further name are
 * reported as left out of the scenario.
 */
const NAMES_MAX = 256

type NamedStep = Pick<LoggedStep, 'operation' | 'expected' | 'isOnNewMount'>

/**
 * Returns a name for what a step does. Requests that differ only in the name of a secret, a key or a role get the same
 * name.
 */
export function nameStep({ operation, expected, isOnNewMount }: NamedStep): string {
  const { action, mount, key, variant = '', isWrapped = false } = operation
  if (expected !== null) return `refused ${expected} ${mount}`
  const category = isRead(action) ? 'read' : 'write'
  if (isUnwrap(operation)) return `${category} unwrap`
  if (isOnNewMount) return `${category} new mount`
  const verb = isKv(operation) ? '' : key.replace(/\/.*/s, '')
  return `${category} ${isWrite(action) ? '' : action} ${variant} ${isWrapped} ${mount} ${verb}`
}

/**
 * Returns the category of a name from `nameStep`: `read`, `write` or `refused`. A simulated request can replace a
 * logged request of the same category.
 */
export const findCategory = (name: string): string => name.slice(0, name.indexOf(' '))

export function addCount(counts: RequestCounts, name: string, requests: number): void {
  if (counts.size < NAMES_MAX || counts.has(name)) counts.set(name, (counts.get(name) ?? 0) + requests)
}
