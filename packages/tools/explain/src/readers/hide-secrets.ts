/** Hides possible secrets, such as tokens and passwords, in the parts of the user's text that `explain` quotes. */

const SECRETS = [
  /(?<=(?<![0-9A-Za-z])(?:hv[sbr]|[sbr])\.[\w-]{2})[\w.-]{6,}/,
  /(?<=:\/\/[^\s/:@]{1,100}:)[^\s@]{1,200}(?=@)/,
  /(?<=(?:password|secret|secret_id|token)["']?(?:=|": ?)["']?)[^\s"',]{1,500}/,
  // Hide all but the first four characters of a word that has at least 24 characters and contains a digit, because it
  // may be a key, a UUID or a JWT.
  /(?<=(?<![\w+=-])(?=[\w+=-]{0,200}\d)[\w+=-]{4})[\w+=-]{20,}/,
]
const SECRET = new RegExp(SECRETS.map(({ source }) => source).join('|'), 'g')

export const hideSecrets = (text: string): string => text.replaceAll(SECRET, '…')
