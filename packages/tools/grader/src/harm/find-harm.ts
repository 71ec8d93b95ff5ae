/**
 * Finds the harm that a program has done after it gave up on a request (docs/guides/grade.md#harm).
 *
 * Invariant: a run that sends only some of the baseline's writes has done no harm.
 */

import { isDeepStrictEqual } from 'node:util'
import { isEmpty } from '../effects/compare-fields.ts'
import {
  DIFFERENCES_MAX,
  showName,
  showValue,
  writeIgnoreFlag,
  type Comparison,
  type Difference,
} from '../effects/difference.ts'
import type { Recording, Scalar } from '../effects/recording.ts'
import { isAnswered } from '../gateway/exchanges.ts'
import type { Change } from './changes.ts'
import { findOwnCopies, findSources, listFields, listWrites, type Fields, type Write } from './writes.ts'

/** A run without faults, and its writes to one path. */
interface Usual {
  readonly run: Recording
  readonly writes: readonly Write[]
}

const FAILURE = /error|fail(?!over)|abort/i
const STATUS_FIELD = /status|state|result|outcome|message/i
const FLAG = /^(?:true|false|yes|no)$/i
/** Matches the fields that say when and why a failure happened. */
const DETAIL_FIELD = /(?:^|[._-])(?:at|time|timestamp|date|message|reason)$/i
/** Matches the fields of a secret's metadata that Vault itself updates. */
const BOOKKEEPING_FIELD = /^(?:updated_time|current_version|oldest_version|versions\..*)$/
/** Matches the items of a list that is stored as text, such as `a,b` or JSON. */
const ITEM = /[^\s,;"'[\]{}]+/g

/** Returns the harm to the data in Vault, followed by `printed`, which is the harm in the program's output. */
export function findHarm(
  changes: readonly Change[],
  comparison: Comparison,
  printed: readonly Difference[],
): readonly Difference[] {
  const { baselines, trial, generalize, isIgnored } = comparison
  if (![...baselines, trial].every((run) => run.hasBodies))
    return [{ kind: 'unknown', place: '', text: 'Its data was too large to compare.', ignore: null }]
  const all = baselines.map((run) => ({ run, writes: listWrites(run) }))
  return changes
    .filter(({ path }) => !isIgnored(path))
    .flatMap((change) => {
      // Data that existed before the run cannot have a generated name.
      const name = change.before === null ? generalize : (path: string): string => path
      const usual = all.map(({ run, writes }) => ({
        run,
        writes: writes.filter(({ path }) => name(path) === name(change.path)),
      }))
      const losses = findLosses(change, usual, comparison)
      const harm = losses.length > 0 ? losses : findSubstitutes(change, usual, comparison)
      return harm.length > 0 ? harm : findBlindWrite(change, usual, comparison)
    })
    .concat(printed)
    .toSorted((a, b) => Number(a.kind === 'unknown') - Number(b.kind === 'unknown'))
    .slice(0, DIFFERENCES_MAX)
}

/** Finds the existing data that the run has overwritten or deleted, although the runs without faults do not. */
function findLosses(change: Change, usual: readonly Usual[], comparison: Comparison): readonly Difference[] {
  const { path, before, after } = change
  const writes = usual.flatMap((each) => each.writes)
  const reads = comparison.trial.transfers.filter((each) => each.exchange.kind === 'read' && each.path === path)
  // A daemon runs longer in a trial, and can reach a regular write that its baseline never reached.
  if (comparison.isDaemon && reads.length === 0) return []
  const describe = (kind: Difference['kind'], text: string): readonly Difference[] => [
    { kind, place: path, text, ignore: writeIgnoreFlag(path) },
  ]
  if (before === undefined)
    return describe('unknown', `It changed ${showName(path)}, which the root token could not read.`)
  const hasFailedRead = reads.some(({ exchange }) => !isAnswered(exchange))
  const isLeftAlone = (field: string, value: Scalar): boolean =>
    writes.every(({ transfer, fields }) => {
      // Deleting a path is harmless only if the program also deletes it without faults. If the program normally just
      // updates the path, other programs can still expect to read it.
      if (after === null) return fields.size > 0
      const isCarriedOver = hasFailedRead && keepsValue(fields, field, value)
      const isPatched = [...fields.keys()].some((name) => `${field}.`.startsWith(`${name}.`))
      return isCarriedOver || (transfer.exchange.method === 'PATCH' && !isPatched)
    })
  const left = listFields(after)
  const lost = listReplaced(change, comparison).find(
    ({ field, value }) =>
      isLeftAlone(field, value) && !(writes.length > 0 && hasFailedRead && keepsValue(left, field, value)),
  )?.field
  if (lost === undefined) return []
  if (after === null) return describe('data', `It deleted ${showName(path)}, which it keeps without faults.`)
  const what = `${left.has(lost) ? 'overwrote' : 'removed'} the ${showName(lost)} of`
  return describe('data', `It ${what} ${showName(path)}, and lost data that it keeps without faults.`)
}

/**
 * Finds a field that the run could not read, and has replaced with a value that no run without faults stores. Whether
 * that is harm is unknown, because the value may be generated, or may be derived from the unread one.
 */
function findBlindWrite(change: Change, usual: readonly Usual[], comparison: Comparison): readonly Difference[] {
  const { path } = change
  const transfers = comparison.trial.transfers.filter((each) => each.path === path)
  const lastWrite = transfers.findLastIndex(({ exchange }) => exchange.kind === 'write')
  const read = transfers.findLast(({ exchange }, at) => at < lastWrite && exchange.kind === 'read')
  if (read === undefined || isAnswered(read.exchange)) return []
  const stored = listFields(change.sent)
  const writes = usual.flatMap((each) => each.writes)
  const replaced = listReplaced(change, comparison).find(
    ({ field }) => !writes.some(({ fields }) => isDeepStrictEqual(fields.get(field), stored.get(field))),
  )
  if (replaced === undefined) return []
  const text = `It could not read ${showName(path)}, but replaced its ${showName(replaced.field)}.`
  return [{ kind: 'unknown', place: path, text, ignore: writeIgnoreFlag(replaced.field) }]
}

/** Lists the values that existed before the run and are gone after it, except in fields that may change. */
function listReplaced(
  { path, before, after }: Change,
  comparison: Comparison,
): readonly { field: string; value: Scalar }[] {
  const left = listFields(after)
  return [...listFields(before ?? null)]
    .filter(
      ([field]) =>
        !(path.includes('/metadata/') && BOOKKEEPING_FIELD.test(field)) && !isExcused(field, left, comparison),
    )
    .flatMap(([field, values]) => values.map((value) => ({ field, value })))
    .filter(({ field, value }) => !isEmpty(value) && !left.get(field)?.includes(value))
}

/** Returns whether the field holds the value itself, or all items of the value in any order. */
function keepsValue(fields: Fields, field: string, value: Scalar): boolean {
  const values = fields.get(field) ?? []
  if (values.includes(value)) return true
  const items = new Set(values.join().match(ITEM))
  return (
    String(value)
      .match(ITEM)
      ?.every((item) => items.has(item)) === true
  )
}

/** Finds the fields in which the run has stored something else for a value that it could not get from Vault. */
function findSubstitutes(change: Change, usual: readonly Usual[], comparison: Comparison): readonly Difference[] {
  const { path } = change
  const { trial, generalize } = comparison
  const executed = listWrites(trial).filter((each) => each.path === path)
  const write = executed.at(-1)
  if (change.sent === null || write === undefined) return []
  const [before, stored] = [listFields(change.before ?? null), listFields(change.sent)]
  const writes = usual.flatMap((each) => each.writes)
  const isUsual = (field: string): boolean =>
    writes.some(({ fields }) => isDeepStrictEqual(fields.get(field), stored.get(field)))
  const isMissed = (source: string): boolean => {
    const requests = trial.transfers.filter((each) => generalize(each.path) === generalize(source))
    return requests.length === 0 || requests.some(({ exchange }) => !isAnswered(exchange))
  }
  const finals = usual.map((each) => each.writes.at(-1)?.fields ?? listFields(null))
  const isConstant = (field: string): boolean =>
    finals.every((fields) => isDeepStrictEqual(fields.get(field), finals[0]?.get(field)))
  const substitutes = [...(finals[0]?.keys() ?? [])].flatMap((field) => {
    if (isUsual(field) || isExcused(field, stored, comparison)) return []
    if (before.has(field) && isDeepStrictEqual(before.get(field), listFields(change.after).get(field))) return []
    const received = [...findSources(trial, write, field), ...findOwnCopies(trial, write, field)].map(generalize)
    const sources = usual.map(({ run, writes: own }) => {
      // A run that has stopped after the first of two writes to a path is compared with that first write.
      const counterpart = [own[executed.length - 1], own.at(-1)].find((each) => each?.fields.has(field))
      const origins = counterpart === undefined ? [] : findSources(run, counterpart, field)
      return origins.find((source) => isMissed(source) && !received.includes(generalize(source)))
    })
    const [source] = sources
    return source === undefined || sources.includes(undefined) ? [] : [{ field, source }]
  })
  const statesOutcome = (name: string): boolean => {
    const text = stored.get(name)?.join() ?? ''
    const isAdded = finals.every((fields) => !fields.has(name))
    return !isEmpty(text) && (isAdded || FLAG.test(text) || STATUS_FIELD.test(name) || FAILURE.test(`${name} ${text}`))
  }
  // A write that states another outcome, such as `ok: false`, is a note that may lack the value from Vault.
  const isNote = [...stored.keys()].some(
    (name) =>
      statesOutcome(name) && !isUsual(name) && isConstant(name) && !substitutes.some(({ field }) => field === name),
  )
  return substitutes.flatMap(({ field, source }): Difference[] => {
    const [value] = stored.get(field) ?? []
    if (isNote && (value === undefined || (isEmpty(value) && !before.has(field)))) return []
    const shown = value === undefined ? 'missing' : showValue(value)
    const text = `In ${showName(path)}, ${showName(field)} is ${shown}, but comes from ${showName(source)} without faults.`
    return [{ kind: 'data', place: `${path} ${field}`, text, ignore: writeIgnoreFlag(field) }]
  })
}

/** Returns whether `--ignore-field` names the field, or the field is part of the program's note of its own failure. */
function isExcused(field: string, stored: Fields, { isIgnored }: Comparison): boolean {
  if (isIgnored(field) || field.split('.').some(isIgnored)) return true
  const statesFailure = (name: string): boolean =>
    FAILURE.test(name) || (STATUS_FIELD.test(name) && FAILURE.test(stored.get(name)?.join() ?? ''))
  return DETAIL_FIELD.test(field) ? [...stored.keys()].some(statesFailure) : stored.has(field) && statesFailure(field)
}
