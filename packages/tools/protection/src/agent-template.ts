/** Reads a template of Vault Agent, which has the syntax of Go's templates, without rendering it. */

import { tryJson } from '@fourtwelve/text'

interface TemplateFacts {
  /** The string constants in the template's actions. */
  readonly strings: readonly string[]
  /** Whether the path of a `writeToFile` is anything but a string constant. */
  readonly writesComputedPath: boolean
  readonly runsPlugin: boolean
}

/** Matches a comment, a string, a raw string, a character, a name with its `.` or `$`, or else one character. */
const TOKEN = /\/\*[^]*?(?:\*\/|$)|"(?:\\.|[^"\\\n])*"?|`[^`]*`?|'(?:\\.|[^'\\\n])*'?|[.$]?\w+|[^]/y

export function readTemplate(text: string, left: string = '{{', right: string = '}}'): TemplateFacts {
  const actions = listActions(text, left, right)
  const tokens = actions.flat()
  return {
    strings: tokens.flatMap((token) => readConstant(token) ?? []),
    writesComputedPath: actions.some((action) =>
      action.some((token, at) => token === 'writeToFile' && readConstant(action[at + 1] ?? '') === null),
    ),
    runsPlugin: tokens.includes('plugin'),
  }
}

/** Lists the tokens between each pair of delimiters, without spaces. A delimiter in a string ends no action. */
function listActions(text: string, left: string, right: string): readonly (readonly string[])[] {
  const actions: string[][] = []
  for (let at = text.indexOf(left); at >= 0; at = text.indexOf(left, at + right.length)) {
    const tokens: string[] = []
    for (at += left.length; at < text.length && !text.startsWith(right, at); at = TOKEN.lastIndex) {
      TOKEN.lastIndex = at
      const [token = ''] = TOKEN.exec(text) ?? []
      if (token.trim() !== '') tokens.push(token)
    }
    actions.push(tokens)
  }
  return actions
}

/** Returns null for any other token, and for a string with one of the escapes that Go has but JSON lacks. */
function readConstant(token: string): string | null {
  if (token.startsWith('`')) return token.slice(1, -1)
  const value = token.startsWith('"') ? tryJson(token) : null
  return typeof value === 'string' ? value : null
}
