/** Hides what looks like a secret in a command and in its output (docs/grade-reference.md#secrets-in-reports). */

/** A shell and Markdown take it as it is. */
const MASK = 'REDACTED'

/** The end of a name tells, so `--token-file` and `secret_path` are no secrets. */
const PASSWORD = `(?:${[
  String.raw`(?<!by|com|sur|over)pass(?:word|wd|phrase|code)?`,
  String.raw`(?<![a-z])(?:pwd?|pin|otp)`,
  String.raw`(?:api|access|secret|private|unseal)key`,
  // Vault has `client_tls_key`, `hmac_key`, `recovery_key` and many more.
  String.raw`(?<!public|ssh)[_-]key`,
  String.raw`[_-](?:token|secret)`,
  // Terraform's variable for the token of a registry ends in the name of its host.
  String.raw`tf_token_\w{1,253}`,
  // These are the other fields in which Vault takes or returns a secret.
  String.raw`secret[_-]?id|jwt|credentials?(?:_json)?|service_account_json|pem_bundle|keytab|plaintext|connection_string`,
].join('|')})`
const NAME = `(?:${PASSWORD}|token|secret)`
const IS_NAME = new RegExp(`${NAME}$`, 'i')
const IS_FLAG = new RegExp(String.raw`^--?[\w-]*${NAME}$`, 'i')
const ASSIGNMENT = new RegExp(String.raw`^([\w.-]*${NAME}=)(.+)$`, 'is')

const QUOTED = String.raw`\\"[^"]+?\\"|"(?:\\.|[^"\\])+"|'[^']+'`
/** In a word of a shell, a comma is part of the value. After a colon, it ends a value of JSON or YAML. */
const VALUE = String.raw`${QUOTED}|[^\s"'&;]+`
const FIELD_VALUE = String.raw`${QUOTED}|[^\s"'&;,}]+`
/** Each has two groups: what stays, and the secret after it. */
const SECRETS: readonly RegExp[] = [
  // A report has only the end of the output, so a private key can lack its first or its last line.
  String.raw`(-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(?:\s|\\n)*)((?:(?!-----END )[^])+?)(?=(?:\s|\\n)*(?:-----END |$))`,
  String.raw`(^)((?:(?!-----BEGIN )[^])+?)(?=(?:\s|\\n)*-----END [A-Z ]*PRIVATE KEY)`,
  String.raw`(authorization["']?: *["']?(?:bearer|basic) +)(${VALUE})`,
  // In `'bindpass=a b&c'`, the value ends at the quote, except in a script after `-c` or a form with more fields.
  ...['"', "'"].map(
    (quote) =>
      String.raw`((?<!-[a-z]{0,4}c )(?<=^|\s)${quote}[\w.-]{0,64}${NAME}=)(?![$"'\\])((?:(?!&\w+=)[^${quote}\n])+)(?=${quote})`,
  ),
  String.raw`(${NAME}=)(${VALUE})`,
  // Terraform prints `password = "value"`, and a table of the `vault` command has several spaces after the name.
  String.raw`(${NAME}"? += +(?:${QUOTED}) -> )(${QUOTED})`,
  String.raw`(${NAME}"? += +|(?<=^|\n)[\w.-]{0,64}${NAME} {2,})(?!-----|[<(]sensitive)(${VALUE})`,
  String.raw`((?:unseal|recovery) key(?: \d+)?: *)(${VALUE})`,
  // Errors are full of "token: " and "secret: ", so those two count only in quotes, or as a whole line of YAML.
  String.raw`((?:${PASSWORD}|${NAME}\\?["']) ?: *)(${FIELD_VALUE})`,
  String.raw`((?<=^|\n)[ -]{0,64}${NAME}: +)(${FIELD_VALUE})(?= *(?:\n|$))`,
  String.raw`((?<![\w-])--?[\w-]{0,64}${NAME} +)(?!--)(${VALUE})`,
  String.raw`((?<![\w-])(?:-u|--user)[ =]["']?[^\s:]{1,256}:)(${VALUE})`,
  String.raw`(://[^\s/:@]*:)([^\s/]+)(?=@)`,
  String.raw`((?<![\w.]))(hv[sbr]\.[\w.-]{8,}|[sbr]\.[\w-]{24,}|eyJ[\w-]+\.[\w-]+\.[\w-]*)`,
].map((pattern) => new RegExp(pattern, 'gi'))

/** In a script, `$VAULT_TOKEN` only names a secret. */
const IS_VARIABLE = /^\$\{?[A-Z_][A-Z\d_]*\}?$/
const IS_SCRIPT_FLAG = /^-[a-z]*[ce]$/
/** A shorter secret is hidden only where it is a whole argument, because it may be a word or a number elsewhere. */
const SEARCHED_LENGTH_MIN = 6

export interface Mask {
  readonly maskWords: (words: readonly string[]) => readonly string[]
  readonly maskText: (text: string) => string
}

/** The secrets that `command` and the cluster's `given` data name are also hidden where they stand without a name. */
export function createMask(command: readonly string[], given: unknown): Mask {
  const known = new Set(listSecrets(given))
  const hide = (value: string): string => {
    const quote = /^(\\?["']).*\1$/s.exec(value)?.[1] ?? ''
    const secret = value.slice(quote.length, value.length - quote.length)
    if (IS_VARIABLE.test(secret)) return value
    known.add(secret)
    return quote + MASK + quote
  }
  const maskText = (text: string): string => {
    const named = SECRETS.reduce(
      (rest, pattern) => rest.replaceAll(pattern, (_, name: string, value: string) => name + hide(value)),
      text,
    )
    const searched = [...known].flatMap(listSpellings).filter(({ length }) => length >= SEARCHED_LENGTH_MIN)
    return searched.toSorted((a, b) => b.length - a.length).reduce((rest, one) => rest.replaceAll(one, MASK), named)
  }
  const maskWord = (word: string, before: string): string => {
    if (known.has(word) || (IS_FLAG.test(before) && !word.startsWith('--'))) return hide(word)
    // A whole argument may have spaces in its value.
    const assigned = IS_SCRIPT_FLAG.test(before) ? null : ASSIGNMENT.exec(word)
    const login = before === '-u' || before === '--user' ? /^([^:]*:)(.+)$/s.exec(word) : null
    const [, name, value] = assigned ?? login ?? []
    return value === undefined ? maskText(word) : `${name}${hide(value)}`
  }
  const maskWords: Mask['maskWords'] = (words) => words.map((word, at) => maskWord(word, words[at - 1] ?? ''))
  maskWords(command)
  return { maskWords, maskText }
}

/** Lists the ways in which programs print a value: as it is, in JSON, in a URL, in base64, and line by line. */
function listSpellings(secret: string): readonly string[] {
  if (secret.length < SEARCHED_LENGTH_MIN) return []
  const json = JSON.stringify(secret).slice(1, -1)
  const escape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  return [
    secret,
    json,
    // Go escapes the characters of HTML, and Python those outside ASCII.
    json.replaceAll(/[<>&]/g, escape),
    json.replaceAll(/[^ -~]/g, escape),
    encodeURIComponent(Buffer.from(secret).toString()),
    Buffer.from(secret).toString('base64'),
    ...secret.split(/\r?\n/).filter((line) => !line.includes('-----')),
  ]
}

/** Lists the strings in `value` whose key `isSecret` accepts. By default, the name of the key decides. */
export function listSecrets(
  value: unknown,
  isSecret: (name: string) => boolean = (name) => IS_NAME.test(name),
  name: string = '',
): readonly string[] {
  if (typeof value === 'string') return value !== '' && isSecret(name) ? [value] : []
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, inner]) => listSecrets(inner, isSecret, key))
}
