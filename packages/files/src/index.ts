/** Reads the user's files, and creates directories. */

export { createDir, dirError, removeOnExit, replaceFile } from './directories.ts'
export { systemError, UserError } from './errors.ts'
export { decodeText, describeExcess, INPUT_BYTES_MAX, readChunks, readTextFile } from './read-file.ts'
