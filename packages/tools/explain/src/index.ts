/** Explains an error, a token, an index header or the status of a node. The code in this package does no I/O. */

export { conclude, listMessages } from './conclude.ts'
export { findAndDecodeIndex, findAndDecodeToken } from './decode-in-text.ts'
export { decodeIndex } from './decode-index.ts'
export { decodeToken } from './decode-token.ts'
export { explain, Explainer, isEmpty } from './explain.ts'
export { formatExplanation } from './explanation-text.ts'
export { KNOWN_ERRORS } from './known-errors.ts'
export { readAccessLine } from './access-line.ts'
export { describeShare, NO_STATUS_IN_TCP } from './access-log-text.ts'
export { AccessLogCounter, type AccessLog } from './access-log.ts'
