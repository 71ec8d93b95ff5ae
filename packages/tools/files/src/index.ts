/** Reads the user's files, and creates directories. */

export { findAuditEntries } from './audit-entries.ts'
export { decodeLossily, decodeText } from './decode-text.ts'
export { createDir, dirError, openUnnamedFile, removeOnExit } from './directories.ts'
export { followLinks, replaceFile } from './replace-file.ts'
export { describeFileKind, explainMistake, explainMistakeIn } from './file-advice.ts'
export { recognizeText, type FileKind } from './file-kind.ts'
export { holdsOtherContent, type ResultKind } from './result-kinds.ts'
export { RecordSplitter } from './log-records.ts'
export { describeExcess, INPUT_BYTES_MAX, readChunks, readTextFile, STAT_OPTIONS } from './read-file.ts'
export { decodeChunks, forEachLine, LINE_LENGTH_MAX, peek, type Chunks } from './text-stream.ts'
