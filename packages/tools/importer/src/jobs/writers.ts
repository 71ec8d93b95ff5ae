/** Finds, for each group of jobs that waits for a write, the group of jobs that sends that write. */

import { canReach, isUnwrap, isWrite, type Operation } from '../log/operation.ts'
import type { Link } from '../reads/links.ts'
import { findLogin, PLAIN_STEP } from './job.ts'
import { createKind, type Kind } from './kinds.ts'

/**
 * The jobs that one client of the scenario represents: the group that gives it its flow (`kind`), and the similar
 * groups that were merged into it (`others`).
 */
export interface Group {
  readonly kind: Kind
  readonly others: readonly Kind[]
}

export interface Writer {
  /** The group of jobs that sends the write. A made-up writer has no logged jobs. */
  readonly kind: Kind
  /** The index of the step that sends the write. */
  readonly at: number
}

const namespaceOf = ({ steps }: Kind): string => findLogin(steps)?.namespace ?? ''

/**
 * Whether a job uses up the write that it waits for. Only one job can open a wrapping token, or replace a version with
 * check-and-set.
 */
const usesUpWrite = ({ steps }: Kind): boolean =>
  steps.some(
    ({ follows, operation }) => follows?.need === 'wrapping' || (follows !== null && operation.variant === 'cas'),
  )

/**
 * Whether at most one of these jobs may be started for each write that they wait for. This is so if a job uses up the
 * write, or needs a secret or mount of its own. All jobs that wait for one write share a `${session}`, so their names
 * would collide.
 */
export const mustBeOnlyReader = (kind: Kind): boolean =>
  usesUpWrite(kind) ||
  kind.steps.some(
    ({ operation: { variant }, serves }) =>
      variant === 'cas' ||
      variant === 'cas-new' ||
      serves.some(({ need, read }) => need === 'mount' || read.variant === 'cas'),
  )

/**
 * Finds the writer for each chosen group of jobs that waits for a write, and makes one up if the log has no suitable
 * writer. The returned groups also include the logged writers that had not been chosen.
 */
export function findWriters(
  chosen: readonly Group[],
  kinds: readonly Kind[],
): { readonly groups: readonly Group[]; readonly writers: ReadonlyMap<Kind, Writer> } {
  const simulatedKinds = new Set(chosen.map(({ kind }) => kind))
  const writers = new Map<Kind, Writer>()
  const dependsOn = (kind: Kind | undefined, other: Kind): boolean =>
    kind !== undefined && (kind === other || dependsOn(writers.get(kind)?.kind, other))
  /**
   * Whether a write is already assigned to another reading client, and cannot be shared with this one. A secret ID
   * belongs to only one role, and a single-use value such as a wrapping token can go to only one client.
   */
  const isTaken = ({ kind, at }: Writer, wanting: Kind, link: Link): boolean =>
    [...writers].some(
      ([reader, other]) =>
        other.kind === kind &&
        other.at === at &&
        ((link.need === 'secret-id' && reader.wait?.link !== link) || usesUpWrite(wanting) || usesUpWrite(reader)),
    )
  for (const reader of simulatedKinds) {
    if (reader.wait === null) continue
    const { link } = reader.wait
    const writer = kinds
      .map((kind) => ({ kind, at: kind.steps.findLastIndex(({ serves }) => serves.includes(link)) }))
      .find(
        (one) =>
          one.at >= 0 && canServe(one, reader, link) && !dependsOn(one.kind, reader) && !isTaken(one, reader, link),
      )
    writers.set(reader, writer ?? makeUpWriter(reader, link))
    if (writer !== undefined) simulatedKinds.add(writer.kind)
  }
  const groups = [...simulatedKinds].map((kind) => ({
    kind,
    others: chosen.find((group) => group.kind === kind)?.others.filter((other) => !simulatedKinds.has(other)) ?? [],
  }))
  return { groups, writers }
}

function canServe({ kind, at }: Writer, reader: Kind, { read, write, need }: Link): boolean {
  const step = kind.steps[at]
  if (step === undefined || step.expected !== null) return false
  const { action, engine, namespace, key } = step.operation
  if (need === 'secret-id') {
    const wrapped = isUnwrap(step.operation) && step.follows === kind.wait?.link ? step.follows.write : null
    return (wrapped?.engine ?? engine) === 'approle' && canReach(namespaceOf(kind), read.namespace)
  }
  // Check that the step really sends the needed write. A step represents the requests of many jobs at its index, and
  // its operation may come from a job that did something else there.
  const isSame = action === write.action && engine === write.engine && key.split('/')[0] === write.key.split('/')[0]
  const isSeen = need !== 'path' ? isSame : read.action === 'list' ? action === 'create' : isWrite(action)
  return isSeen && [kind, reader].every((one) => canReach(namespaceOf(one), namespace))
}

const CREATE_TOKEN = { action: 'child', engine: 'token', mount: 'auth/token', key: 'create' } as const

function makeUpWriter(reader: Kind, link: Link): Writer {
  const { read, write, writer } = link
  const namespace = canReach(namespaceOf(reader), write.namespace) ? write.namespace : namespaceOf(reader)
  const operation: Operation =
    read.action === 'login'
      ? { ...read, action: 'update', key: 'secret-id' }
      : { ...(link.need === 'token' ? CREATE_TOKEN : write), namespace }
  return { kind: createKind(writer, [{ ...PLAIN_STEP, operation, serves: [link] }]), at: 0 }
}
