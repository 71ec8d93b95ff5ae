/** Explains an error, a token, an index header or the status of a node. The code in this package does no I/O. */

export { conclude, listMessages } from './output/conclude.ts'
export { findAndDecodeIndex, findAndDecodeToken } from './readers/decode-in-text.ts'
export { decodeIndex } from './readers/decode-index.ts'
export { decodeToken } from './readers/decode-token.ts'
export { explain, Explainer, isEmpty } from './explain.ts'
export { formatExplanation } from './output/explanation-text.ts'
export { KNOWN_ERRORS } from './catalog/known-errors.ts'
export { readAccessLine } from './readers/access-line.ts'
export { describeShare, NO_STATUS_IN_TCP } from './output/access-log-text.ts'
export { AccessLogCounter, type AccessLog } from './readers/access-log.ts'
