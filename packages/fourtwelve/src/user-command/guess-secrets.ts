/** Hides what looks like a secret in the user's program and in its output (docs/guides/grade.md#secrets-in-reports). */

import { isPlaceholder, REDACTED } from '../masking/placeholder.ts'
import { listSpellings } from '../masking/spellings.ts'

/**
 * A pattern for the names of fields and flags that hold a secret. Only the end of a name counts, so `--token-file` and
 * `secret_path` do not match.
 */
const PASSWORD = `(?:${[
  String.raw`(?<!by|com|sur|over)pass(?:word|wd|phrase|code)?`,
  String.raw`(?<![a-z])(?:pwd?|pin|otp)`,
  String.raw`(?:api|access|secret|private|unseal)key`,
  // Names that end in `_key` count as secrets, because Vault has `client_tls_key`, `hmac_key`, `recovery_key` and many
  // more.
  String.raw`(?<!public|ssh)[_-]key`,
  String.raw`[_-](?:token|secret)`,
  // Terraform reads a registry token from a variable that ends in the host name, such as `TF_TOKEN_app_terraform_io`.
  String.raw`tf_token_\w{1,253}`,
  // These are the other fields in which Vault takes or returns a secret.
  String.raw`secret[_-]?id|jwt|credentials?(?:_json)?|service_account_json|pem_bundle|keytab|plaintext|connection_string`,
].join('|')})`
const NAME = `(?:${PASSWORD}|token|secret)`
const IS_NAME = new RegExp(`${NAME}$`, 'i')
const IS_FLAG = new RegExp(String.raw`^--?[\w-]*${NAME}$`, 'i')
const ASSIGNMENT = new RegExp(String.raw`^([\w.-]*${NAME}=)(.+)$`, 'is')

const QUOTED = String.raw`\\"[^"]+?\\"|"(?:\\.|[^"\\])+"|'[^']+'`
/**
 * Matches the value in `name=value` or `--name value`, which may contain commas. `FIELD_VALUE` matches the value after
 * a colon in JSON or YAML, where a comma ends it.
 */
const VALUE = String.raw`${QUOTED}|[^\s"'&;]+`
const FIELD_VALUE = String.raw`${QUOTED}|[^\s"'&;,}]+`
/**
 * The patterns that find secrets in a text. Each pattern has two groups: the text that stays, and the secret that
 * follows it.
 */
const SECRETS: readonly RegExp[] = [
  // These two patterns match a PEM private key even if its BEGIN or END line is missing, because a report keeps only
  // the end of the output.
  String.raw`(-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(?:\s|\\n)*)((?:(?!-----END )[^])+?)(?=(?:\s|\\n)*(?:-----END |$))`,
  String.raw`(^)((?:(?!-----BEGIN )[^])+?)(?=(?:\s|\\n)*-----END [A-Z ]*PRIVATE KEY)`,
  String.raw`(authorization["']?: *["']?(?:bearer|basic) +)(${VALUE})`,
  // In a quoted argument such as `'bindpass=a b&c'`, the secret extends to the closing quote. This rule does not apply
  // to a script after `-c`, or to form data with more fields, such as `'password=a&user=b'`.
  ...['"', "'"].map(
    (quote) =>
      String.raw`((?<!-[a-z]{0,4}c )(?<=^|\s)${quote}[\w.-]{0,64}${NAME}=)(?![$"'\\])((?:(?!&\w+=)[^${quote}\n])+)(?=${quote})`,
  ),
  String.raw`(${NAME}=)(${VALUE})`,
  // These two patterns match Terraform's `password = "old" -> "new"` and `password = "value"`, and a table of the
  // `vault` command, which has several spaces after the name.
  String.raw`(${NAME}"? += +(?:${QUOTED}) -> )(${QUOTED})`,
  String.raw`(${NAME}"? += +|(?<=^|\n)[\w.-]{0,64}${NAME} {2,})(?!-----|[<(]sensitive)(${VALUE})`,
  String.raw`((?:unseal|recovery) key(?: \d+)?: *)(${VALUE})`,
  // Error messages often contain "token: " and "secret: ". So before a colon, these two names mark a secret only if
  // they are quoted, or if the name and value form a whole line of YAML.
  String.raw`((?:${PASSWORD}|${NAME}\\?["']) ?: *)(${FIELD_VALUE})`,
  String.raw`((?<=^|\n)[ -]{0,64}${NAME}: +)(${FIELD_VALUE})(?= *(?:\n|$))`,
  String.raw`((?<![\w-])--?[\w-]{0,64}${NAME} +)(?!--)(${VALUE})`,
  String.raw`((?<![\w-])(?:-u|--user)[ =]["']?[^\s:]{1,256}:)(${VALUE})`,
  String.raw`(://[^\s/:@]*:)([^\s/]+)(?=@)`,
  String.raw`((?<![\w.]))(hv[sbr]\.[\w.-]{8,}|[sbr]\.[\w-]{24,}|eyJ[\w-]+\.[\w-]+\.[\w-]*)`,
].map((pattern) => new RegExp(pattern, 'gi'))

/**
 * Matches a reference to a shell variable, such as `$VAULT_TOKEN`. It is not masked, because it does not contain the
 * secret itself.
 */
const IS_VARIABLE = /^\$\{?[A-Z_][A-Z\d_]*\}?$/
const IS_SCRIPT_FLAG = /^-[a-z]*[ce]$/
/**
 * The minimum length of a known secret that texts are searched for. A shorter one may be an ordinary word or number.
 */
const SEARCHED_LENGTH_MIN = 6
const isSearched = ({ length }: string): boolean => length >= SEARCHED_LENGTH_MIN

interface Guesser {
  readonly maskWords: (words: readonly string[]) => readonly string[]
  readonly maskText: (text: string) => string
}

/**
 * Creates functions that mask secrets. They remember the secrets in `command` and `given`, and those that they find
 * later, in order to mask them also where no name precedes them.
 */
export function createGuesser(command: readonly string[], given: readonly string[]): Guesser {
  const known = new Set(given)
  const hide = (value: string): string => {
    const quote = /^(\\?["']).*\1$/s.exec(value)?.[1] ?? ''
    const secret = value.slice(quote.length, value.length - quote.length)
    if (IS_VARIABLE.test(secret) || isPlaceholder(secret)) return value
    known.add(secret)
    return quote + REDACTED + quote
  }
  const maskText = (text: string): string => {
    const named = SECRETS.reduce(
      (rest, pattern) => rest.replaceAll(pattern, (_, name: string, value: string) => name + hide(value)),
      text,
    )
    const searched = [...known].filter(isSearched).flatMap(listSpellings).filter(isSearched)
    return searched.toSorted((a, b) => b.length - a.length).reduce((rest, one) => rest.replaceAll(one, REDACTED), named)
  }
  const maskWord = (word: string, before: string): string => {
    if (known.has(word) || (IS_FLAG.test(before) && !word.startsWith('--'))) return hide(word)
    // In an argument such as `password=a b`, everything after `=` is the secret, including spaces. That does not apply
    // to a script, as after `-c`.
    const assigned = IS_SCRIPT_FLAG.test(before) ? null : ASSIGNMENT.exec(word)
    const login = before === '-u' || before === '--user' ? /^([^:]*:)(.+)$/s.exec(word) : null
    const [, name, value] = assigned ?? login ?? []
    return value === undefined ? maskText(word) : `${name}${hide(value)}`
  }
  const maskWords: Guesser['maskWords'] = (words) => words.map((word, at) => maskWord(word, words[at - 1] ?? ''))
  maskWords(command)
  return { maskWords, maskText }
}

/**
 * Lists the non-empty strings at any depth of `value` whose key `isSecret` accepts. By default, it accepts keys that
 * end in a word such as `password`, `token` or `secret_id`. The items of a list have the key of the list.
 */
export function listSecrets(
  value: unknown,
  isSecret: (name: string) => boolean = (name) => IS_NAME.test(name),
  name: string = '',
): readonly string[] {
  if (typeof value === 'string') return value !== '' && isSecret(name) ? [value] : []
  if (typeof value !== 'object' || value === null) return []
  if (Array.isArray(value)) return value.flatMap((item: unknown) => listSecrets(item, isSecret, name))
  return Object.entries(value).flatMap(([key, inner]) => listSecrets(inner, isSecret, key))
}
