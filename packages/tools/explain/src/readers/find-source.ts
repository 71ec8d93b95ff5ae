/** Determines from the text around an error whether Vault or another service sent it. */

export type Source =
  | { readonly kind: 'vault' | 'unclear' }
  /** Another service sent the error. `sign` is the piece of the text that shows this. */
  | { readonly kind: 'other'; readonly sign: string }

/**
 * Matches evidence that a text is about Vault or OpenBao: the product's name, its ports, its tokens, its clients, and
 * API paths that few other services have.
 */
const VAULT =
  /(?<!key[ _-]?|ansible[ _-]|backup[ _-]?)vault(?!warden|\.azure)|\bbao\b|openbao|hvac|\bhv[sb]\.|:820[01]\b|\/v1\/(?:sys|auth|secrets?|transit|pki|identity|cubbyhole|database\/creds|[\w/-]{1,80}\/(?:meta)?data)\/|Error (?:making API request|unsealing|checking (?:seal|leader) status|parsing Seal)|\b(?:storage\.raft|core|auth\.handler|template\.server): /i

/**
 * Matches things that never appear in an error from Vault, such as HTML, error codes and request IDs. Vault's errors
 * are only a list of strings.
 */
const NEVER_VAULT =
  /<(?:!DOCTYPE|html|title|center|h1|Code|Error)\b>?|\b(?:Error ?Code|x-ms-error-code)["']? ?[:=] ?["']?[A-Z][A-Za-z]{3,60}|"code": ?"[A-Za-z][a-z]\w{2,60}"|\b(?:Request ?I[Dd]|request id): ?\w|\bapi error [A-Z]\w{3,60}|An error occurred \(\w{3,60}\)|googleapi:|\b(?:ConditionNotMet|conditionNotMet)\b|vault\.azure\.net|\bKey ?Vault\b|\bSecrets ?Manager\b/

/**
 * Matches the names, ports and typical errors of other services. A match counts only if nothing in the same text points
 * to Vault, because these services are often used together with Vault.
 */
const OTHER_SERVICE =
  /\b(?:consul|nomad|etcd\w{0,6}|agent\.server|rqlite|amazonaws|aws|s3|azure\w{0,12}|azurerm_\w{1,60}|aws_\w{1,60}|google\w{0,12}|gcs|elasticsearch|opensearch|couchdb|artifactory|npm|docker|postgres(?:ql)?|mysql|redis|mongo(?:db)?|kafka|vaultwarden|bitwarden|etag|if-(?:none-)?match)\b|Unexpected response code|Error from server|Unable to connect to the server|:(?:2379|3306|4646|5432|6379|6443|8300|8500|9200|27017)\b|https?:\/\/[\w.:-]{1,200}\/(?!v1\/)[\w.-]{1,60}/i

/**
 * Matches a JSON error body that is not in Vault's format `{"errors": [...]}`. In general the body must follow an HTTP
 * status, because lines of structured logs have keys such as "message" too.
 */
const FOREIGN_BODY =
  /(?<=(?:hvac\.exceptions\.\w{1,40}:|Raw Message:|Response body:|(?<![\w.:])[45]\d\d(?: [A-Z][A-Za-z ]{1,24})?(?::| -))\s["[]?)\{\s?"(?:[Mm]essage|error|detail|title|code|fault|kind|timestamp)"(?![^]*(?:"errors"|Errors:))|(?<=[\n\r])\{\s?["'][Mm]essage["'](?=: ?(?:"[^"]{1,100}"|'[^']{1,100}')\s?\})/

/**
 * Captures the name of the Terraform provider from its address or from one of its resource types. Some Terraform errors
 * have the same wording for all providers, so only this name shows whether they are about Vault.
 */
const PROVIDER =
  /registry\.(?:terraform\.io|opentofu\.org)\/[\w-]{1,60}\/([\w-]{1,60})|\bprovider\s"([a-z][\w-]{0,60})"|(?<=\b(?:resource|data) "|(?:\bwith|changes to)\s(?:module\.[^\s.]{1,80}\.){0,8}(?:data\.)?)([a-z\d]{1,30})_\w{1,80}(?=" "|\.\S{1,200},)/g

function findOtherProvider(line: string, text: string): string | undefined {
  if (/\bVault\b/.test(line) || /\/v1\/|:820[01]\b/.test(text)) return undefined
  const named = [...text.matchAll(PROVIDER)]
  return named.some((groups) => /^(?:vault|openbao)$/.test(groups[1] ?? groups[2] ?? groups[3] ?? ''))
    ? undefined
    : named[0]?.[0]
}

/**
 * Matches messages about the leader election of a Kubernetes controller. Controllers, including those for Vault, use
 * their own leader and lease, which must not be confused with Vault's.
 */
const CONTROLLER =
  /leaderelection|leader election lost|Leader pod|coordination\.k8s\.io|resource lock|(?<=renew )lease [\w-]{1,63}\/[\w.-]{1,253}(?=: )/

/**
 * Matches a failed request in Consul's log for a key in which Vault stores its data. Such a line comes from Consul,
 * although the key usually contains Vault's name.
 */
const KEY_IN_CONSUL =
  /\/v1\/kv\/(?<=http: Request (?:[A-Z]{3,6} |error: method=\w{3,6} url="?)?\/v1\/kv\/)[\w/-]{1,80}?\/(?:core|logical|sys)\//

export const isKeyInConsul = (sign: string): boolean => sign.startsWith('/v1/kv/')

const findKeyInConsul = (line: string, around: string): string | undefined =>
  isAboutVault(line) && !KEY_IN_CONSUL.test(line) ? undefined : KEY_IN_CONSUL.exec(around)?.[0]

/**
 * Matches the target of a call that is not to Vault: a URL whose path does not begin with /v1/, or the usual port of
 * another service.
 */
const OTHER_TARGET =
  /(?<=\b(?:Get|Put|Post|Patch|Head|Delete) "?)https?:\/\/[\w.:-]{1,200}\/(?!v1\/)[\w.-]{1,60}|:(?:2379|3306|4646|5432|6379|6443|8300|8500|9200|27017)(?=: )/

/**
 * Returns another service as the source if the line shows a failed call to that service's URL or port, and null
 * otherwise. The target of the call matters more than the word "vault" in the line, because a program with Vault in its
 * name also calls other services.
 */
export function findOtherTarget(line: string): Source | null {
  const found = OTHER_TARGET.exec(line)
  if (found === null) return null
  // A URL such as `https://host/vault/v1/...` is still Vault's, because a proxy can add a prefix to its paths.
  const [target = ''] = line.slice(found.index).split(/\s/, 1)
  return target.includes('/v1/') && isAboutVault(target) ? null : { kind: 'other', sign: found[0] }
}

export const isAboutVault = (text: string): boolean => VAULT.test(text)

export interface MessageContext {
  readonly line: string
  /** The line that contains the error, and the following text that belongs to the same response. */
  readonly response: string
  /** The line that contains the error, together with the lines before and after it. */
  readonly around: string
}

/**
 * Returns whether Vault or another service sent an error, or that this is unclear. Definite signs of another service,
 * such as an HTML body, are checked first. After that, evidence in the error's own line takes precedence over the
 * surrounding lines.
 */
export function findSource({ line, response, around }: MessageContext): Source {
  const sign =
    NEVER_VAULT.exec(response)?.[0] ??
    FOREIGN_BODY.exec(response)?.[0] ??
    findOtherProvider(line, around) ??
    findKeyInConsul(line, around) ??
    CONTROLLER.exec(line)?.[0]
  if (sign !== undefined) return { kind: 'other', sign }
  return findSign(line) ?? findSign(around) ?? { kind: 'unclear' }
}

function findSign(text: string): Source | null {
  if (isAboutVault(text)) return { kind: 'vault' }
  // If the text has a URL with /v1/, a word such as "aws" may be part of Vault's own path (/v1/aws/creds) or host name.
  // Consul and Nomad are the exceptions, because their APIs use /v1/ too.
  if (/:\/\/[\w.-]{1,200}(?::443)?\/v1\//.test(text) && !/consul|nomad/i.test(text)) return null
  const sign = OTHER_SERVICE.exec(text)?.[0]
  return sign === undefined ? null : { kind: 'other', sign }
}
