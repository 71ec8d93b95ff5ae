/** Output of `fourtwelve fuzz`, as text and as JSON. */

import type { FuzzFinding, FuzzTotals } from '@fourtwelve/fuzzer'
import { formatDuration, type Micros } from '@fourtwelve/protocol'
import { formatResult, type Shard } from '@fourtwelve/report'
import { count, formatHint, textWidth, wrapText, type TextStyle } from '@fourtwelve/text'
import type { FindingFile } from './finding-file.ts'
import type { SeedFinding, SeedRangeJson } from './seed-range-json.ts'
import { judgeRandomScenarios } from './judge-search.ts'

/** The seeds that were run. There can be gaps at the end, because the threads run at different speeds. */
export interface SeedsRun {
  readonly first: number
  /** All seeds of the shard up to this one were run. It is null if the first seed was not. */
  readonly all: number | null
  /** The highest seed that was run, or null if none was. */
  readonly last: number | null
}

export interface FuzzResult {
  readonly totals: FuzzTotals
  readonly seeds: SeedsRun
  readonly shard: Shard
  readonly jobs: number
  readonly mutant: string | null
  readonly finding: (FuzzFinding & FindingFile) | null
  readonly isInterrupted: boolean
}

/** Formats the result of a timed search, with a final newline. */
export function fuzzText(result: FuzzResult, style: TextStyle): string {
  const { totals, finding, isInterrupted } = result
  const { scenarios, violated } = totals
  if (isInterrupted && scenarios === 0 && violated.length === 0) {
    return 'interrupted before the first scenario ended\n'
  }
  return [
    describeTotals(totals, result.mutant),
    describeSeeds(result),
    ...(finding !== null
      ? findingLines(finding, style)
      : isInterrupted
        ? [describeInterrupted(violated)]
        : formatNoFinding(scenarios, style)),
    '',
  ].join('\n')
}

/** Formats the result of `fuzz --seeds`, with a final newline. */
export function seedRangeText(
  range: SeedRangeJson,
  finding: (SeedFinding & FindingFile) | null,
  style: TextStyle,
): string {
  const { mutant, seeds, shard, violations } = range
  return [
    describeTotals(range, mutant),
    `seeds ${seeds.from} to ${seeds.to}${shard === null ? '' : `, part ${shard.place} of ${shard.of}`}`,
    ...violations.flatMap((one) => wrapText(describeViolations(one), textWidth(style))),
    ...(finding === null ? formatNoFinding(range.scenarios, style) : findingLines(finding, style)),
    '',
  ].join('\n')
}

const formatNoFinding = (scenarios: number, style: TextStyle): readonly string[] => [
  '',
  ...formatResult(judgeRandomScenarios(null, scenarios), 'all invariants held', style).verdict,
]

export const describeFinding = (finding: (SeedFinding & FindingFile) | null): string =>
  finding === null ? '' : `${finding.explanation}\n${finding.repro}`

/** The text shows at most this many seeds for each invariant. */
const SEEDS_SHOWN = 5

function describeViolations({ invariant, count: all, seeds }: SeedRangeJson['violations'][number]): string {
  const shown = seeds.slice(0, SEEDS_SHOWN)
  const more = all - shown.length
  return `${invariant} violated by ${count(all, 'seed')}: ${shown.join(', ')}${more === 0 ? '' : `, and ${more} more`}`
}

const describeTotals = (
  { scenarios, events, operations }: Pick<FuzzTotals, 'scenarios' | 'events' | 'operations'>,
  mutant: string | null,
): string =>
  `ran ${count(scenarios, 'scenario')}${mutant === null ? '' : ` with the mutant ${mutant}`}: ${count(events, 'event')}, ${count(operations, 'operation')}`

/** Seeds have no thousands separators, so that they can be copied. */
function describeSeeds({ seeds: { first, all, last }, shard, jobs }: FuzzResult): string {
  const range =
    last === null
      ? `no seed from ${first}`
      : all === null
        ? `some seeds from ${first} to ${last}`
        : all === last
          ? `seeds ${first} to ${last}`
          : `seeds ${first} to ${all}, and some up to ${last}`
  return `${range}, shard ${shard.place}/${shard.of}, ${count(jobs, 'thread')}`
}

const describeInterrupted = (violated: readonly string[]): string =>
  violated.length === 0
    ? 'interrupted: all invariants held so far'
    : `interrupted while shrinking a scenario that violates ${violated.join(', ')}: run the same seeds again`

function findingLines(finding: SeedFinding & FindingFile, style: TextStyle): readonly string[] {
  const { invariant, violated, explanation, scenario, clients, steps, tries, file, problem, repro, withoutMutant } =
    finding
  const others = violated.filter((name) => name !== invariant)
  const size = `${clients > 0 ? `${count(clients, 'client')}, ` : ''}${count(steps, 'step')}, shrunk in ${count(tries, 'run')}`
  return [
    '',
    ...(others.length === 0 ? [] : wrapText(`The seed also violates ${others.join(', ')}.`, textWidth(style))),
    ...wrapText(explanation, textWidth(style)),
    '',
    ...(problem === null ? [] : [`${problem}. The scenario:`, '', scenario.trimEnd(), '']),
    `${problem === null ? file : 'the scenario'}: ${size}`,
    ...(withoutMutant === null ? [] : [`without the mutant: ${withoutMutant}`]),
    '',
    formatHint(`${problem === null ? 'see its requests' : 'save it, and run'}: ${repro}`, style),
    '',
    ...formatResult(judgeRandomScenarios(finding, 1), '', style).verdict,
  ]
}

export function fuzzJson({ totals, seeds, shard, jobs, mutant, finding, isInterrupted }: FuzzResult): object {
  return {
    ...totals,
    seeds: { first: seeds.first, all_to: seeds.all, last: seeds.last },
    shard,
    jobs,
    mutant,
    interrupted: isInterrupted,
    finding: finding === null ? null : findingJson(finding),
  }
}

/** The JSON includes the text of the scenario if its file could not be written. */
function findingJson(finding: FuzzFinding & FindingFile): object {
  const { kind: _, scenario, file, problem, stillViolated, withoutMutant, ...rest } = finding
  return {
    ...rest,
    violated_after_shrinking: stillViolated,
    without_mutant: withoutMutant,
    ...(problem === null ? { file } : { file: null, problem, scenario }),
  }
}

export const formatFuzzProgress = ({ scenarios, violated }: FuzzTotals, milliseconds: number, time: Micros): string =>
  violated.length > 0
    ? `${count(scenarios, 'scenario')}: ${violated[0]} violated, shrinking`
    : `${count(scenarios, 'scenario')}, ${Math.floor(milliseconds / 1_000)}s of ${formatDuration(time)}`
