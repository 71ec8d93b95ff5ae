/**
 * Finds the lines of a baseline that a run has printed with a substitute for the secret (docs/guides/grade.md#harm).
 * Only the substitutes that cannot be a message count. The trial leaves any other run that exits with 0 undecided.
 *
 * Invariant: a run that prints only some of the baseline's lines has printed no substitute.
 */

import { showName, showValue, writeIgnoreFlag, type Comparison, type Difference } from '../effects/difference.ts'
import { listSecretLeaves, SEARCHED_SECRETS_MAX, SECRET_LENGTH_MIN } from '../effects/printed-secrets.ts'
import { isExecuted, listLeaves, type Recording } from '../effects/recording.ts'
import { createTemplate, findWord, matchTemplate, type FilledSlot, type Slot, type Template } from './line-template.ts'
import {
  decodeBase64,
  listLines,
  listSpellings,
  maskNumbers,
  subtractLines,
  type Decode,
  type Line,
} from './printed-lines.ts'
import type { VaultValues } from './vault-values.ts'

/** The maximum number of pairs of a template and a changed line that are compared for one stream. */
const PAIRS_MAX = 4_000_000
const TOO_LARGE: Difference = { kind: 'unknown', place: '', text: 'Its output was too large to compare.', ignore: null }
const PLAIN_WORD = /^\p{L}\p{Ll}*$/u

interface Source {
  readonly path: string
  readonly keys: readonly string[]
  readonly isText: boolean
}

type IsSubstitute = (filled: FilledSlot) => boolean

export function findPrintedSubstitutes(comparison: Comparison, values: VaultValues): readonly Difference[] {
  const plain = compareOutput(comparison, values, (text) => text)
  const found = plain.length > 0 ? plain : compareOutput(comparison, values, decodeBase64)
  if (found.length > 0 && !values.isComplete()) return [TOO_LARGE]
  return [...new Map(found.map((each) => [each.place, each])).values()]
}

function compareOutput(comparison: Comparison, values: VaultValues, decode: Decode): readonly Difference[] {
  const { baselines, trial, generalize, isIgnored } = comparison
  const spell = (texts: readonly string[]): ReadonlySet<string> =>
    new Set(texts.flatMap((text) => listSpellings(text, decode)))
  const sources = findSources(baselines)
  const names = [...new Set([...sources.values()].map(({ keys }) => keys.at(-1) ?? ''))]
  const knownByName = new Map(names.map((name) => [name, spell(values.list(name))]))
  const maskedByName = new Map([...knownByName].map(([name, texts]) => [name, new Set([...texts].map(maskNumbers))]))
  const slots = [...sources].flatMap(([value, { path, keys, isText }]) =>
    listSpellings(value, decode).map((text): Slot => ({
      path: generalize(path),
      field: keys.join('.'),
      text,
      isSecret: isText && Math.min(text.length, value.length) >= SECRET_LENGTH_MIN,
      isPlainWord: PLAIN_WORD.test(value),
      known: knownByName.get(keys.at(-1) ?? '') ?? new Set(),
      maskedKnown: maskedByName.get(keys.at(-1) ?? '') ?? new Set(),
    })),
  )
  const own = spell(listOwnValues(trial))
  const isSubstitute: IsSubstitute = ({ slot, value }) => {
    if (!slot.isSecret || [slot.path, slot.field, ...slot.field.split('.')].some(isIgnored)) return false
    // The right value may come with a remark, such as `(cached)`.
    return !own.has(value) && !slot.known.has(value) && [...slot.known].every((text) => findWord(value, text) === -1)
  }
  const known = names.flatMap((name) => values.list(name))
  return trial.printed.flatMap((output, stream) => {
    const usual = listLines(baselines.at(-1)?.printed[stream] ?? '', known, decode)
    return compareLines(usual, listLines(output, known, decode), slots, isSubstitute)
  })
}

/** Returns where each value came from in the runs without faults, beginning with the last run. */
function findSources(baselines: readonly Recording[]): ReadonlyMap<string, Source> {
  const sources = new Map<string, Source>()
  for (const transfer of baselines.toReversed().flatMap(({ transfers }) => transfers))
    for (const { keys, value } of listSecretLeaves(transfer))
      if (value !== null && !sources.has(String(value)) && sources.size < SEARCHED_SECRETS_MAX)
        sources.set(String(value), { path: transfer.path, keys, isText: typeof value === 'string' })
  return sources
}

/** Lists the values that a run has received or stored, in any field. A program may fall back on another secret. */
function listOwnValues({ transfers }: Recording): readonly string[] {
  const writes = transfers.filter((each) => each.exchange.kind === 'write' && isExecuted(each))
  const leaves = [...transfers.flatMap(listSecretLeaves), ...writes.flatMap(({ sent }) => listLeaves(sent))]
  return leaves.flatMap(({ value }) => (typeof value === 'string' ? [value] : []))
}

function compareLines(
  usual: readonly string[],
  printed: readonly string[],
  slots: readonly Slot[],
  isSubstitute: IsSubstitute,
): readonly Difference[] {
  const unusual = subtractLines(printed, usual)
  if (unusual.length === 0) return []
  const whole = usual.join('\n')
  const candidates = slots.filter(({ text }) => whole.includes(text))
  const missing = subtractLines(usual, printed).map((line) => ({ ...line, ...createTemplate(line.text, candidates) }))
  const templates = missing.filter(hasSecret)
  const others = missing.filter((line) => !hasSecret(line))
  // A line without a secret is unchanged if only its numbers differ.
  const changed = subtractLines(
    unusual.map(({ masked }) => masked),
    others.map(({ masked }) => masked),
  )
  const positions = new Set(changed.map(({ number }) => number))
  const added = new Set(unusual.filter((_, at) => positions.has(at)))
  if (templates.length * (added.size + others.length) > PAIRS_MAX) return [TOO_LARGE]
  /** Removes the first added line that fits the template and is accepted, and returns its slots. */
  const take = (
    template: Template,
    accepts: (filled: readonly FilledSlot[], line: Line) => boolean,
  ): readonly FilledSlot[] => {
    for (const line of added) {
      const filled = matchTemplate(template, line)
      if (filled === null || !accepts(filled, line)) continue
      added.delete(line)
      return filled
    }
    return []
  }
  // Lines with a correct value are paired first, because a secret such as a token is new in each run.
  const unpaired = templates.filter((template) => take(template, (filled) => !filled.some(isSubstitute)).length === 0)
  return unpaired.flatMap((template) => {
    const hasLabel = /\p{L}/u.test(template.maskedLiterals.join(''))
    // A template that also fits lines without a secret identifies a line only together with its position.
    const isVague = !hasLabel || others.some((line) => matchTemplate(template, line) !== null)
    const filled = take(template, (each, { number }) => {
      if (isVague && (number !== template.number || printed.length !== usual.length)) return false
      return selectHarmful(each, hasLabel, isSubstitute).length > 0
    })
    return selectHarmful(filled, hasLabel, isSubstitute).map(describeSubstitute)
  })
}

const hasSecret = ({ slots }: Template): boolean => slots.some(({ isSecret }) => isSecret)

/**
 * Selects the places in a printed line at which the client has used a substitute for a secret. In `password: null`, the
 * label shows that the single word is a substitute. In a line without a label, only an empty value counts. Several
 * words may be a message, and so may a word that replaces a plain word, as when "sync enabled" becomes "sync skipped".
 */
function selectHarmful(
  filled: readonly FilledSlot[],
  hasLabel: boolean,
  isSubstitute: IsSubstitute,
): readonly FilledSlot[] {
  const substitutes = filled.filter(isSubstitute)
  if (!hasLabel) return substitutes.every(({ value }) => value === '') ? substitutes : []
  // A message can spread over neighboring slots, and leave a single word in one of them.
  const hasSentence = filled.some(({ slot, value }) => /\s/.test(value) && !slot.known.has(value))
  return substitutes.filter(({ slot, value }) => value === '' || !(hasSentence || slot.isPlainWord))
}

const describeSubstitute = ({ slot: { path, field }, value }: FilledSlot): Difference => ({
  kind: 'output',
  place: `output ${path} ${field}`,
  text: `In its output, ${showName(field)} is ${showValue(value)}, but comes from ${showName(path)} without faults.`,
  ignore: writeIgnoreFlag(field),
})
