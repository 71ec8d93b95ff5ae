/**
 * Masks the user's program and its output for `grade` and `bench`. Their secrets have no place that fourtwelve knows,
 * so this is the only mask that also guesses.
 */

import type { ServeConfig } from '@fourtwelve/scenario'
import { shellQuote } from '@fourtwelve/text'
import { createMask, type SecretFlags } from '../masking/mask.ts'
import { createGuesser, listSecrets } from './guess-secrets.ts'

export interface SecretSources {
  readonly given: ServeConfig['given']
  /** The variables that the user's `--setup` command has written to the file `$FOURTWELVE_ENV`. */
  readonly variables: Readonly<Record<string, string>>
  readonly env: Readonly<Record<string, string | undefined>>
  /** The tokens in `~/.vault-token` and OpenBao's token file, which a program may read itself. */
  readonly fileTokens: readonly string[]
}

/** A shorter token, such as the `root` of a dev server, is also an ordinary word of a command. */
const FILE_TOKEN_LENGTH_MIN = 8

export interface ProgramMask<Flags> {
  /** The flags for a printed command. */
  readonly flags: Flags
  /** The user's command as one line for a shell. */
  readonly program: string
  /** Masks a sentence of a report. */
  readonly text: (text: string) => string
  /** Masks what the program or a script has printed. It remembers the secrets that it finds, for later calls. */
  readonly output: (text: string) => string
  /** Masks an error, whose lines after the first can quote the output of a script. */
  readonly error: (message: string) => string
}

/** Matches each value after `=` or a colon in a script, whatever its name is. A variable or a URL's `//` is none. */
const SCRIPT_VALUE = /[=:] *(?:\\?"([^"$\\]+)|'([^'$]+)|([^\s"'$\\/{[,;&|)}][^\s"'\\,;&|)}]*))/g

const listScriptValues = (script: string): readonly string[] => [
  script,
  ...Array.from(script.matchAll(SCRIPT_VALUE), ([, ...values]) => values.join('')),
]

/** `stored` has further values that the program has stored in Vault. */
export function maskProgram<Flags extends SecretFlags>(
  words: readonly string[],
  flags: Flags,
  { given, variables, env, fileTokens }: SecretSources,
  stored: readonly string[] = [],
): ProgramMask<Flags> {
  const mask = createMask(flags)
  const command = words.map(mask.text)
  // The shell's variable PWD is a directory, although its name looks like that of a password.
  const named = [
    ...listSecrets([given, variables, { ...env, PWD: undefined }, { token: flags.rootToken }]),
    ...fileTokens.filter(({ length }) => length >= FILE_TOKEN_LENGTH_MIN),
  ]
  const guesser = createGuesser(command, named)
  // Only the output loses these values, because one of them may be a mount name that the rest of a report must show.
  const unnamed = [
    ...listSecrets([variables, given.secrets.map(({ fields }) => fields)], () => true),
    ...[flags.setup, flags.until, flags.always].flatMap((script) =>
      script === undefined ? [] : listScriptValues(script),
    ),
    ...stored,
  ]
  const outputGuesser = createGuesser(command, [...named, ...unnamed])
  const text = (plain: string): string => guesser.maskText(mask.text(plain))
  const output = (plain: string): string => outputGuesser.maskText(mask.text(plain))
  return {
    flags: mask.flags(flags),
    program: guesser.maskWords(command).map(shellQuote).join(' '),
    text,
    output,
    error: (message) => text(message.replace(/(?<=\n)[^]*/, output)),
  }
}
