/**
 * Helpers for the text that users read: errors, wrapping, colors and quoting. Tables have a separate entry point,
 * `@fourtwelve/text/table`, because their code is slow to load.
 */

export { showControlCharacters } from './control-characters.ts'
export { describeFailedStart, systemError, tryOr, UserError } from './errors.ts'
export { exactJson } from './exact-json.ts'
export { readJson, tryJson } from './input/read-json.ts'
export {
  countOutOf,
  formatHint,
  formatLabeled,
  formatMark,
  formatNote,
  formatScreen,
  formatVerdict,
  formatWarning,
  joinSections,
  type Hint,
  type Screen,
  type Section,
  type Status,
} from './layout.ts'
export { formatShare } from './share.ts'
export { shellQuote } from './shell-quote.ts'
export {
  count,
  joinWords,
  oneLine,
  PLAIN,
  textWidth,
  truncate,
  wrapLines,
  wrapText,
  type Paint,
  type TextStyle,
  formatNumber,
} from './text.ts'
export { HOLD_TERM, JOB_TERM, JOB_TERMS } from './terms.ts'
