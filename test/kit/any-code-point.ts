import * as fc from 'fast-check'

const FIRST_SURROGATE = 0xd800
const SURROGATES = 0x800
const LAST_CODE_POINT = 0x10ffff

const toCharacter = (index: number): string =>
  String.fromCodePoint(index < FIRST_SURROGATE ? index : index + SURROGATES)

/** With this inverse, fast-check also generates its dangerous strings, such as `__proto__`. */
function toIndex(character: unknown): number {
  const code = String(character).codePointAt(0) ?? 0
  const index = code < FIRST_SURROGATE ? code : code - SURROGATES
  if (toCharacter(index) !== character) throw new Error('expected one code point that is not a surrogate')
  return index
}

/**
 * This unit for `fc.string` generates the same strings as the unit `binary`, for which fast-check first fills a table
 * with a million entries.
 */
export const anyCodePoint: fc.Arbitrary<string> = fc.nat(LAST_CODE_POINT - SURROGATES).map(toCharacter, toIndex)
