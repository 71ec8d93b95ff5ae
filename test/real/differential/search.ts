/** Plays random sequences, counts how many answers agree, and shrinks one sequence for each kind of difference. */

import type { Area } from './areas/area.ts'
import { isSuccess, type Difference } from './compare-answers.ts'
import { runSequence, type StepOutcome, type Servers } from './run-sequence.ts'
import { findOperations, type Operation } from './registry.ts'
import { repeatForReasons } from './repetitions.ts'
import type { Sequence } from './sequence.ts'
import { drawSequences } from './sequences.ts'
import { shrink } from './shrink.ts'

export interface SearchOptions {
  readonly areas: readonly Area[]
  readonly seed: number
  readonly requests: number
}

/** All differences at the same place in the answers to the same path. */
export interface Kind {
  readonly difference: Difference
  /** Its last step differs. */
  sequence: Sequence
  times: number
}

export interface Counts {
  requests: number
  /** Both servers succeeded. */
  succeeded: number
  /** The answers are the same. */
  agreed: number
  /** They differ, and listed rows explain it. */
  listed: number
}

export interface Comparison {
  readonly total: Counts
  /** By the area that has the path of the request. */
  readonly areas: Map<string, Counts>
  /** By `Operation.name`. */
  readonly operations: Map<string, Counts>
  /** By name of the row. */
  readonly rows: Map<string, number>
  readonly kinds: Map<string, Kind>
  sequences: number
  /** How often a sequence was sent again. */
  repetitions: number
  /** The repetitions by the name of their reason. A repetition can have several reasons. */
  readonly reasons: Map<string, number>
}

/** With more kinds than this, something is broken that each of them shows. */
const KINDS_SHRUNK_MAX = 20

const newCounts = (): Counts => ({ requests: 0, succeeded: 0, agreed: 0, listed: 0 })

export async function search(servers: Servers, { areas, seed, requests }: SearchOptions): Promise<Comparison> {
  const found: Comparison = {
    total: newCounts(),
    areas: new Map(),
    operations: new Map(),
    rows: new Map(),
    kinds: new Map(),
    sequences: 0,
    repetitions: 0,
    reasons: new Map(),
  }
  const countRepetition = (reasons: readonly string[]): void => {
    found.repetitions += 1
    for (const reason of reasons) found.reasons.set(reason, (found.reasons.get(reason) ?? 0) + 1)
  }
  for (const sequence of drawSequences(areas, seed)) {
    if (found.total.requests >= requests) break
    found.sequences += 1
    const result = await repeatForReasons(() => runSequence(servers, sequence), countRepetition)
    for (const name of count(found, result)) await shrinkKind(servers, found.kinds, name)
  }
  return found
}

/** Returns the kinds that were not known. */
function count(found: Comparison, result: readonly StepOutcome[]): readonly string[] {
  const names: string[] = []
  const operations = findOperations(result.map(({ step }) => step))
  for (const [at, one] of result.entries()) {
    const { real, ours, differences, rows } = one
    for (const counts of countsOf(found, operations[at])) {
      counts.requests += 1
      if (isSuccess(real) && isSuccess(ours)) counts.succeeded += 1
      if (differences.length === 0) counts[rows.length === 0 ? 'agreed' : 'listed'] += 1
    }
    for (const row of new Set(rows)) found.rows.set(row, (found.rows.get(row) ?? 0) + 1)
    for (const difference of differences) {
      const name = kindOf(one, difference)
      const known = found.kinds.get(name)
      if (known !== undefined) known.times += 1
      else {
        names.push(name)
        found.kinds.set(name, { difference, sequence: result.slice(0, at + 1).map(({ step }) => step), times: 1 })
      }
    }
  }
  return names
}

function countsOf({ total, areas, operations }: Comparison, operation: Operation | undefined): readonly Counts[] {
  const named = (all: Map<string, Counts>, name: string): Counts => {
    const counts = all.get(name) ?? newCounts()
    all.set(name, counts)
    return counts
  }
  if (operation === undefined) return [total, named(areas, 'other paths')]
  return [total, named(areas, operation.area?.name ?? 'other paths'), named(operations, operation.name)]
}

async function shrinkKind(servers: Servers, kinds: ReadonlyMap<string, Kind>, name: string): Promise<void> {
  const kind = kinds.get(name)
  if (kind === undefined || kinds.size > KINDS_SHRUNK_MAX) return
  kind.sequence = await shrink(kind.sequence, async (shorter) => {
    const last = (await runSequence(servers, shorter)).at(-1)
    return last?.differences.some((difference) => kindOf(last, difference) === name) === true
  })
}

/** Differences of one kind: two error texts, wherever they are returned; or one place in the answers to one path. */
function kindOf({ step: { request } }: StepOutcome, { at, real, ours }: Difference): string {
  const shape = (value: unknown): string =>
    String(value)
      .replaceAll(/\d+/g, '0')
      .replaceAll(/\$\{run\}[^" ]*/g, '*')
  const texts = `${shape(real)} ${shape(ours)}`
  if (at === 'answer' && /^[45]\d\d .*[45]\d\d /.test(texts)) return texts
  const route = `${request.method} ${shape(request.path).replace(/\?.*/, '')}`
  return at === 'answer' ? `${route} ${texts}` : `${route} ${shape(at)}`
}
