/** The paths of KV version 2. */

/** Matches the valid paths of a KV version 2 mount, and those with a placeholder in their first segment. */
export const VALID_KEY: RegExp =
  /^\/*(?:(?:data|(?:detailed-)?metadata|subkeys|(?:un)?delete|destroy)(?:\/|$)|config\/?$|[^/]*\$)/
