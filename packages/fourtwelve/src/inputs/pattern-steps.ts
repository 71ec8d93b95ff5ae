/** Estimates how much a regular expression can backtrack, from its alternatives and quantifiers. */

/** A token is an escape, a character class, the start of a group or another character, with its quantifier. */
const TOKEN = /(\\.|\[(?:\\.|[^\\\]])*\]|\(\??|.)(?:([*+?]|\{\d+,?\d*\})\??)?/gs
const LOOKAROUND = /\(\?<?[=!]/
const BACKREFERENCE = /\\[1-9k]/

/** Returns an upper bound for the steps that a valid pattern without flags takes on any text of this length. */
export function estimateSteps(pattern: string, length: number): number {
  if (BACKREFERENCE.test(pattern)) return Infinity
  // A group counts the ways in which its earlier alternatives and its current alternative can match.
  let group = { earlier: 0, current: 1 }
  const outer: (typeof group)[] = []
  for (const [, atom = '', quantifier] of pattern.matchAll(TOKEN)) {
    const [least, most] = readRepeats(quantifier)
    const optional = Math.min(most - least, length + 1)
    if (atom.startsWith('(')) {
      outer.push(group)
      group = { earlier: 0, current: 1 }
    } else if (atom === ')') {
      const ways = group.earlier + group.current
      group = outer.pop() ?? group
      // A quantifier's minimum counts too, because a group can repeat without using up any text.
      group.current *= Math.max(1, least) * (optional + 1) * ways ** (least + optional)
    } else if (atom === '|') group = { earlier: group.earlier + group.current, current: 1 }
    else group.current *= optional + 1
  }
  const starts = pattern.startsWith('^') && group.earlier === 0 ? 1 : length + 1
  // Each lookaround can read the whole text again.
  const stepsOfWay = LOOKAROUND.test(pattern) ? pattern.length * (length + 1) : pattern.length + length
  return starts * (group.earlier + group.current) * stepsOfWay
}

function readRepeats(quantifier: string | undefined): readonly [least: number, most: number] {
  if (quantifier === undefined) return [1, 1]
  if (quantifier.length === 1) return [quantifier === '+' ? 1 : 0, quantifier === '?' ? 1 : Infinity]
  const [least, most = least] = quantifier.slice(1, -1).split(',')
  return [Number(least), most === '' ? Infinity : Number(most)]
}
