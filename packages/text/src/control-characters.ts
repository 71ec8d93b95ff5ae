/** Keeps users' text from controlling a terminal. */

/** Matches the two ranges that change the direction of text, and all control characters but tabs and line breaks. */
const CONTROL_CHARACTERS = /(?![\t\n]|\r\n)[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu

/** Replaces control characters with JSON escapes such as `\u001b`, so that printed JSON keeps its meaning. */
export const showControlCharacters = (text: string): string =>
  text.replaceAll(CONTROL_CHARACTERS, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
