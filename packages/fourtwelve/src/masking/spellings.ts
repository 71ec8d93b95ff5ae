/** Lists the forms in which a secret can come back from Vault or from a program. */

const escapeUnit = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`

/** A shorter line of a secret, such as a brace, would match ordinary text. */
const LINE_LENGTH_MIN = 6

/** Lists a secret as it is, in JSON, in a URL, in a regular expression, in base64, in one line, and line by line. */
export function listSpellings(secret: string): readonly string[] {
  const json = JSON.stringify(secret).slice(1, -1)
  const bytes = Buffer.from(secret)
  const spellings = [
    secret,
    json,
    // An error of Vault quotes a value, and is then written as JSON.
    JSON.stringify(json).slice(1, -1),
    // In JSON, Go escapes `<`, `>` and `&`, and Python escapes all characters outside ASCII.
    json.replaceAll(/[<>&]/g, escapeUnit),
    json.replaceAll(/[^ -~]/g, escapeUnit),
    encodeURIComponent(bytes.toString()),
    new URLSearchParams([['', secret]]).toString().slice(1),
    secret.replaceAll('/', '\\/'),
    bytes.toString('base64'),
    // Vault changes the names of users, roles and policies to lower case.
    secret.toLowerCase(),
    secret.replaceAll(/\s+/g, ' ').trim(),
    ...secret.split(/\r?\n/).filter((line) => line.trim().length >= LINE_LENGTH_MIN && !line.includes('-----')),
  ]
  return [...new Set(spellings)].filter((spelling) => spelling.trim() !== '')
}
