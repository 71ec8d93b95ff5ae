/** Errors that are reported to the user without a stack trace. */

/** An error that the user can correct. Only its message is printed. */
export class UserError extends Error {}

const SYSTEM_ERRORS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EISDIR: 'is a directory',
  ENOTDIR: 'a part of the path is not a directory',
  EACCES: 'permission denied',
  EPERM: 'operation not permitted',
  EROFS: 'read-only file system',
  EEXIST: 'file exists',
  ENOSPC: 'no space left on device',
  EDQUOT: 'disk quota exceeded',
  EFBIG: 'file too large',
  ENAMETOOLONG: 'file name too long',
}

/** Describes an error of the file system. For common error codes, the text leaves out the path. */
export function systemError(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : ''
  return SYSTEM_ERRORS[code] ?? (error instanceof Error ? error.message : String(error))
}

/**
 * Explains why the program `file` could not be started. If `file` is an assignment such as `A=b`, its value is left
 * out, because it may be a secret.
 */
export function describeFailedStart(file: string, error: unknown): string {
  const variable = /^\w+=/.exec(file)?.[0]
  return variable === undefined
    ? `${file} cannot be started: ${systemError(error)}`
    : `${variable}... cannot be started: no shell runs the command, so write env before the variable`
}

/** Returns the result of `attempt`, or `fallback` if it throws. Use it only where the cause does not matter. */
export function tryOr<const Fallback, Result>(fallback: Fallback, attempt: () => Result): Result | Fallback {
  try {
    return attempt()
  } catch {
    return fallback
  }
}
