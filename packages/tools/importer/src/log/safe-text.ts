/** Sanitizes the names and paths of an audit log, which are its only texts that reach the output. */

const NAME_LENGTH_MAX = 128
const PATH_LENGTH_MAX = 200

/** Hashes of an audit device, Vault's tokens, JWTs, and the keys of GitHub, GitLab, Slack, Stripe, AWS and Google. */
const SECRETS = new RegExp(
  [
    /hmac-sha256:\w*|hv[sbr]\.[\w.-]+|\b[sbr]\.[A-Za-z0-9]{24}[\w.-]*|eyJ[\w.-]{16,}/,
    /(?<![A-Za-z\d])(?:gh[pousr]_|github_pat_|glpat-|xox[abeprs]-|[sr]k_(?:live|test)_|AIza)[\w-]{16,}/,
    /A[KS]IA[A-Z\d]{16}/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
)
/** UUIDs, serial numbers of certificates, digests, and random texts such as accessors and the ends of lease IDs. */
const IDS = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?:[\da-f]{2}[:_-]){7,}[\da-f]{2}|[\da-f]{16,}|[a-z\d]{24,}/gi

const IPV4_ADDRESSES = /(?<!\d\.?)\d{1,3}(?:\.\d{1,3}){3}(?!\.?\d)/g

export const ID = 'ID'

/** Returns a name that Vault accepts for a role, or the empty string. */
export const cleanName = (text: string): string =>
  text
    .normalize()
    .replaceAll(SECRETS, ID)
    .slice(0, NAME_LENGTH_MAX)
    .replaceAll(/[^\w.-]+/g, '_')
    .replaceAll(/^[.-]+|[.-]+$/g, '')

/** Returns a path without empty parts and dots in front, and without a slash at its end. */
export const cleanPath = (text: string): string =>
  text
    .normalize()
    .replaceAll(SECRETS, ID)
    .slice(0, PATH_LENGTH_MAX)
    .split('/')
    .map((part) => part.replaceAll(/[^\p{L}\p{N}_.@=-]+|^\.+|\.{2,}|\.$/gu, '_'))
    .filter((part) => part !== '')
    .join('/')

/**
 * Replaces the IDs and IP addresses in a path. Do not use it on mounts and namespaces, which the snippets of `compare`
 * name.
 */
export const hideIds = (path: string): string => path.replaceAll(IDS, ID).replaceAll(IPV4_ADDRESSES, ID)
