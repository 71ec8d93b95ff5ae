/**
 * Explains the errors of the YAML parser to the author of the file: what is wrong, and what to do.
 * An error without an entry here keeps the message of the parser.
 */

export interface YamlError {
  readonly code: string
  readonly message: string
}

type Explanation = string | ((match: readonly string[]) => string)

const OPENING: Readonly<Record<string, string>> = { ']': '[', '}': '{' }

/** The first pattern that matches `CODE message` applies. */
const EXPLANATIONS: readonly (readonly [RegExp, Explanation])[] = [
  [
    /end with a ([\]}])/,
    ([, sign = '']) => `missing ${sign} for an earlier ${OPENING[sign]}: add it, and indent the lines between them`,
  ],
  [/Flow end indicator/, 'the closing bracket must be indented more than its key'],
  [/Missing closing (["'])/, ([, sign = '']) => `missing closing ${sign}`],
  [/^TAB_AS_INDENT/, 'indented with a tab: use spaces'],
  [
    /Nested mappings are not allowed/,
    'a value contains another "key: value": put text with a colon in quotes, or start a mapping on the next line',
  ],
  [/block sequence may not be/, 'the items of a list must have the same indentation'],
  [/block-seq-ind on same line/, 'a list cannot start here: start it on the next line'],
  [
    /^MULTILINE_IMPLICIT_KEY|map keys need to be followed|Missing space after :/,
    'expected "key: value": add the colon and a space after it, and put each key on its own line',
  ],
  [
    /same column|Sequence item without/,
    'wrong indentation: all keys of a mapping, and all items of a list, must start in the same column',
  ],
  [/^BAD_SCALAR_START .*(.)$/, ([, sign = '']) => `a value cannot start with ${sign}: put it in quotes`],
  [
    /^BAD_DQ_ESCAPE .* (\S+)$/,
    ([, sign = '']) => `invalid escape ${sign} in double quotes: write \\\\ for a backslash, or use single quotes`,
  ],
  [
    /^(TAG_RESOLVE_FAILED|MULTIPLE_TAGS|BAD_COLLECTION_TYPE)/,
    'tags such as !name are not supported: remove it, or put the value in quotes',
  ],
  [/Unexpected , in|empty item/, 'unexpected comma: remove it'],
  [/Missing , /, 'missing comma or colon in { } or [ ]'],
  [/flow-(?:seq|map)-end.*"(.)"/, ([, sign = '']) => `${sign} without ${OPENING[sign]}: add or remove one`],
  [
    /^(BLOCK_IN_FLOW|BAD_INDENT .*Block scalar|UNEXPECTED_TOKEN .*[Bb]lock scalar|MISSING_CHAR Block scalar)/,
    'text after | or > must start on the next line and be indented; it cannot be inside { } or [ ], nor can "- item" lines',
  ],
  [/Comments must be separated/, 'missing space before #'],
  [
    /^(ALIAS_PROPS|BAD_ALIAS|MULTIPLE_ANCHORS|BAD_PROP_ORDER)|Tags and anchors|block sequence props/,
    'invalid anchor (&) or alias (*): write the value itself, or put it in quotes',
  ],
  [/same line with directives-end/, 'text after ---: start it on the next line'],
  [/^BAD_DIRECTIVE|directives-end/, 'lines that start with % are not supported: remove it'],
  [/^KEY_OVER_1024_CHARS/, 'a key is longer than 1024 characters: put text with a colon in quotes'],
  [/^UNEXPECTED_TOKEN/, 'unexpected text after a value: put the whole value in quotes, or correct the indentation'],
]

export function explainYamlError({ code, message }: YamlError): string {
  for (const [pattern, explanation] of EXPLANATIONS) {
    const match = pattern.exec(`${code} ${message}`)
    if (match !== null) return typeof explanation === 'string' ? explanation : explanation(match)
  }
  return `invalid YAML (${message}): check quotes, brackets, colons and indentation here and in the line before`
}

export const NO_BREAK_SPACE: RegExp = /[\u00A0\u2007\u202F]/

/** Explains a syntax error by a character of its line that the parser does not name. Returns null if there is none. */
export function explainLine(line: string): string | null {
  if (/^(?:```|~~~)/.test(line)) return 'this is a code fence of Markdown: keep only the lines between the fences'
  return NO_BREAK_SPACE.test(line) ? 'this line has a no-break space: replace it with an ordinary one' : null
}

/** An excerpt shows at most SHOWN_MAX characters of a line, of which at most SHOWN_BEFORE precede the error. */
const SHOWN_MAX = 100
const SHOWN_BEFORE = 70
const INDENT = '    '
/** Characters that move the cursor, such as a tab. Each becomes a space, so that the caret is below its column. */
// eslint-disable-next-line no-control-regex
const CONTROLS = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/g

/** The line, and below it a caret at the column (from 1). */
export function caretExcerpt(line: string, column: number): string {
  const from = Math.max(0, column - 1 - SHOWN_BEFORE)
  const shown = line
    .slice(from, from + SHOWN_MAX)
    .replaceAll(CONTROLS, ' ')
    .trimEnd()
  return `${INDENT}${shown}\n${INDENT}${' '.repeat(column - 1 - from)}^`
}
