/**
 * Finds the places where a text quotes a Vault server: error responses as clients print them, and lines of the server's
 * log.
 */

/**
 * The location of a server's message in a text. The patterns in this file expect whitespace to be collapsed: a space
 * within a line, `\n` between lines, and `\r` between paragraphs.
 */
export interface Message {
  /**
   * The form of the message. `response` is an error in Vault's own format, and `reason` is any other text that follows
   * an HTTP status. `log` is a warning or an error in the server's log, and `log-note` is a log line of a lower level.
   */
  readonly kind: 'response' | 'reason' | 'log' | 'log-note'
  /** The offset in the text of what introduces the message, such as an HTTP status or a log level. */
  readonly head: number
  readonly start: number
  readonly end: number
  readonly status: number | null
}

export interface Status {
  readonly status: number
  readonly start: number
  readonly end: number
}

/** The maximum length of a message in characters. A longer message is truncated. */
export const MESSAGE_LENGTH_MAX: number = 1_000

/**
 * Maps the exceptions of the Python client hvac to HTTP statuses, because hvac prints the exception's name instead of
 * the status.
 */
const EXCEPTIONS: ReadonlyMap<string, number> = new Map([
  ['InvalidRequest', 400],
  ['Forbidden', 403],
  ['InvalidPath', 404],
  ['PreconditionFailed', 412],
  ['RateLimitExceeded', 429],
  ['InternalServerError', 500],
  ['VaultNotInitialized', 501],
  ['BadGateway', 502],
  ['VaultDown', 503],
])

const REASONS =
  'Precondition ?Failed|Forbidden|Not ?Found|Too Many Requests|Internal ?Server ?Error|Bad (?:Gateway|Request)|' +
  'Service (?:Temporarily )?Unavailable|Gateway Time-?out|Not Implemented|Temporary Redirect|(?:Client|Server) Error'
const NOT_A_STATUS = String.raw`(?![\w/-]|[.:,]\d| (?:ms|bytes)\b)`
/**
 * Matches an HTTP status in a text. A number counts only in a context that marks it as a status, such as `Code: 412` or
 * `403 Forbidden`, because logs are full of other numbers.
 */
const STATUS = new RegExp(
  [
    String.raw`(?:HTTP(?:/[\d.]{1,3})?"?|code(?: was)?|status|error|responded with(?: an?)?|return(?:ed|s)(?: an?)?|got|too many|Response|vault(?=: \d{3}: ))[\s"':=([]{1,4}([3-5]\d\d)${NOT_A_STATUS}`,
    String.raw`(?<![\w.:/-])([3-5]\d\d)[ :"(-]{1,3}(?=${REASONS}|\{ ?"errors")`,
    // In HAProxy's log, the status follows five timers.
    String.raw`(?<![\d/])-?\d{1,9}(?:/[+-]?\d{1,9}){4} ([3-5]\d\d)(?= )`,
    String.raw`^\s?(?:Vault:?\s)?([3-5]\d\d)(?:\sVault)?\s?$`,
    // curl's `--write-out` can print a bare status at the start of a line. Accept it if `%{http_code}` appears shortly
    // before, or if it is a redirect followed by a URL.
    String.raw`(?<=^|[\n\r])(?=[3-5]\d\d(?:\s|$))(?:(?=30[78] (?:-> )?https?:)|(?<=http_code\}[^]{0,600}))(\d{3})`,
    String.raw`(?:hvac\.exceptions\.|(?<![\w.])(?=InvalidPath|VaultDown))(\w{1,40})`,
    // Some clients print only the reason phrase. Other phrases, such as `Not Found`, are common outside of HTTP.
    String.raw`(?<=^|Error: )(Precondition Failed)(?=[\n\r"']| at | Vault\b| https?:| /v1/|\s?$)`,
  ].join('|'),
  'gi',
)

export function findStatuses(text: string): readonly Status[] {
  return Array.from(text.matchAll(STATUS), ({ 0: all, index, ...groups }) => {
    const named = groups[1] ?? groups[2] ?? groups[3] ?? groups[4] ?? groups[5] ?? groups[6] ?? groups[7] ?? ''
    return { status: EXCEPTIONS.get(named.replace(' ', '')) ?? Number(named), start: index, end: index + all.length }
  }).filter(({ status }) => !Number.isNaN(status))
}

/**
 * A pattern for the module names in a Vault server's log. Modules of Vault Agent, such as `auth.handler`, are left out,
 * because their lines report the errors that a client gets.
 */
const MODULE = String.raw`(?:core|storage|physical|expiration|rollback|identity|token|audit|replication|perf[_-]?standby|wal|ha|seal|autoseal|sealwrap|service_registration|http(?=: TLS)|secrets\.[\w-]{1,60}|auth\.[\w-]{1,60}(?=\.auth_))(?:[./][\w./-]{1,120})?`
const WITHOUT_MODULE = 'failed to unseal core|storage migration check error'
/**
 * Matches the start of a line in a Vault server's log, in text or JSON format. The `completed_request` lines of
 * `log_requests_level` are excluded, because they report the status of a response and are read like a client's output.
 */
const LOG_LINE = new RegExp(
  String.raw`\[(TRACE|DEBUG|INFO|WARN|ERROR|ERR) ?\] (?=(?:${MODULE}|${WITHOUT_MODULE}): (?!completed_request))|"@level": ?"(\w{4,5})", ?(?="@message": ?"(?!completed_request)[^]{0,600}?"@module": ?"${MODULE}")`,
  'g',
)

/**
 * A pattern for what may separate the parts of a multiline error: whitespace, quote markers, and the timestamp or
 * container name that a log collector puts before each line.
 */
const GAP = String.raw`(?:[\s|>#]|(?<=[\n\r])(?:[^*\n\r]{0,60}?\d\d:\d\d[^*\n\r]{0,80}(?=[\n\r*])|[\w.-]{1,60} ?\|)){0,10}`
const SEVERAL = String.raw`(?:\d{1,3} errors? occurred:${GAP}\* )?`
const BULLET = String.raw`${GAP}\* ${SEVERAL}`
const RESPONSE = new RegExp(
  [
    String.raw`Code:\s(\d{3})\.\sErrors:${BULLET}`,
    // Text that was pasted through Markdown may have another bullet than `*`, or none. Accept that only for 400, 403,
    // 500 and 503, because other statuses often have an empty list of errors, followed by unrelated text.
    String.raw`Code:\s(?=40[03]|50[03])(\d{3})\.?\sErrors:${GAP}(?:[-•] ${SEVERAL}|${SEVERAL}(?=(?!vault |bao |at )[a-z]{2,20} [a-z]{2,20}\b))`,
    String.raw`responded with a (\d{3})\.\sAny additional[^:*]{1,80}:${BULLET}`,
    String.raw`["']errors["']\s?(?::|=>)\s?\[\s?u?["']${SEVERAL}`,
    String.raw`hvac\.exceptions\.(\w{1,40}): (?!None\b|\{|<)${SEVERAL}`,
    // node-vault throws an error with only Vault's message, or with the status if there is no message. It is recognized
    // by its stack trace, after which Node.js prints the response with its status code.
    String.raw`(?<=^|[\n\r])(?=[^\n\r]{1,1000}\nat handleVaultResponse\b(?:[^]{0,1000}?statusCode: (\d{3}))?)(?![^\n\r]{0,200}Status \d)(?:[^\n\r]{0,200}?Error: )?`,
  ].join('|'),
  'g',
)

/** A pattern for the start of a stack trace line in Java, JavaScript, .NET, Ruby or Go. */
const FRAME = String.raw`at (?:[a-z]{3,5} )?[\w.$<>/]{1,200} ?[(:]|from \S{1,200}:\d|github\.com/`
/**
 * Matches the rest of an error message. The message continues on the next line if that line begins in lower case or is
 * the next item of the error list, but not if it is part of a stack trace.
 */
const REST = new RegExp(
  String.raw`(?:[^\n\r]|\n(?!${FRAME})(?=[a-z*|"(]|\d{1,3}\.\d)|\r(?=\*)){0,${MESSAGE_LENGTH_MAX}}`,
  'y',
)
/**
 * Matches the rest of a message in the server's log. Unlike `REST`, it stops at a line that has its own log level,
 * because a new log line can also begin in lower case, for example with the name of a pod.
 */
const REST_OF_LOG = new RegExp(
  String.raw`(?:[^\n\r]|[\n\r](?![^\n\r]{0,200}(?:\[[A-Z]{3,5} ?\]|"@level"|panic: |fatal error: ))(?=[a-z*|"]|URL: |Code: )){0,${MESSAGE_LENGTH_MAX}}`,
  'y',
)
const REST_OF_LIST = new RegExp(String.raw`(?:(?!["']\s?\])[^]){0,${MESSAGE_LENGTH_MAX}}(?=["']\s?\])`, 'y')

/**
 * Matches the text between an HTTP status and the message that explains it, such as ` Forbidden: ` or `, "message": "`.
 * The message must have at least two words.
 */
const REASON = new RegExp(
  String.raw`(?:\.\sRaw Message:\s|[ "'(]{0,2}(?:(?:${REASONS})[ "')]{0,2})?(?:\[[^\]\s]{1,200}\])?(?::| -|,? ?["']?(?:message|body|reason)["']?[:=]) ?["']?)${SEVERAL}(?!${REASONS}|None\b)(?=[A-Za-z][\w'-]{0,40},? [A-Za-z"'])`,
  'iy',
)

function findEnd(text: string, start: number, rest: RegExp): number | null {
  rest.lastIndex = start
  return rest.test(text) ? rest.lastIndex : null
}

/**
 * Returns the server messages in the text, in order. A message that is quoted inside another message is left out. The
 * exception is a Vault response inside a client's own message, which is returned in place of the client's message.
 */
export function findMessages(text: string, statuses: readonly Status[]): readonly Message[] {
  const logged = Array.from(text.matchAll(LOG_LINE), ({ 0: all, 1: level, 2: jsonLevel, index }): Message => {
    const start = index + all.length
    const kind = /^(?:warn|err)/i.test(level ?? jsonLevel ?? '') ? 'log' : 'log-note'
    return { kind, head: index, start, end: findEnd(text, start, REST_OF_LOG) ?? start, status: null }
  })
  const responses = Array.from(
    text.matchAll(RESPONSE),
    ({ 0: all, 1: go, 2: bare, 3: ruby, 4: hvac, 5: node, index }): Message => {
      const start = index + all.length
      const named = go ?? bare ?? ruby ?? node
      const status = named === undefined ? (EXCEPTIONS.get(hvac ?? '') ?? null) : Number(named)
      const end = (/^["']/.test(all) ? findEnd(text, start, REST_OF_LIST) : null) ?? findEnd(text, start, REST) ?? start
      return { kind: 'response', head: index, start, end, status }
    },
  )
  const reasons = statuses.flatMap(({ status, start: head, end }): Message[] => {
    // Vault sends no message with a redirect, so any text after a 3xx status is the client's own.
    const start = status < 400 ? null : findEnd(text, end, REASON)
    return start === null ? [] : [{ kind: 'reason', head, start, end: findEnd(text, start, REST) ?? start, status }]
  })
  const messages: Message[] = []
  for (const message of [...logged, ...responses, ...reasons].toSorted((a, b) => a.head - b.head)) {
    const last = messages.at(-1)
    if (last === undefined || message.head >= last.end) messages.push(message)
    // If a program wraps Vault's error in its own message, keep Vault's error, which is more specific.
    else if (last.kind === 'reason' && message.kind === 'response') messages[messages.length - 1] = message
    // If another message of the same kind starts on a later line of the previous one, it was mistaken for a
    // continuation. Split the two into separate messages.
    else if (last.kind === message.kind && /[\n\r]/.test(text.slice(last.start, message.head)))
      messages.splice(-1, 1, { ...last, end: message.head }, message)
  }
  return messages
}
