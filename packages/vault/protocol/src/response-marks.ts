/** Describes what lag has done to a response, in the words that all commands and pages use. */

import { isSuccessStatus, type ServeInfo } from './vault-reply.ts'

/** The JSON of a step has these values. `changed-nothing` occurs only together with `stale-read`. */
export type ResponseMark = Harm | 'revoked-token' | 'outdated-policy' | 'denied-by-lag'

export const NO_MARKS: readonly ResponseMark[] = []

const MARK_WORDS: Readonly<Record<ResponseMark, string>> = {
  'stale-read': 'stale read',
  'changed-nothing': 'changed nothing',
  'revoked-token': 'revoked token still worked',
  'outdated-policy': 'withdrawn permission still worked',
  'denied-by-lag': 'denied because of lag',
  'outdated-role': 'credentials from an outdated role',
}

/** Returns the marks of a response that counts as a stale read. */
export const markStaleRead = (
  status: number,
  { skippedWrite }: Pick<ServeInfo, 'skippedWrite'>,
): readonly ResponseMark[] =>
  skippedWrite === true && isSuccessStatus(status) ? ['stale-read', 'changed-nothing'] : ['stale-read']

export const nameMarks = (marks: readonly ResponseMark[]): string => marks.map((mark) => MARK_WORDS[mark]).join(', ')

/**
 * Returns a text such as `stale read: n1 lacked the write`, which is empty for a response without marks. A
 * caller that knows which write the node lacked can say so in `cause`.
 */
export function describeResponse(marks: readonly ResponseMark[], servedBy: string, cause?: string): string {
  const lacked = marks.includes('revoked-token') ? 'revocation' : 'write'
  return marks.length === 0 ? '' : `${nameMarks(marks)}: ${cause ?? `${servedBy} lacked the ${lacked}`}`
}

/** A harm is the way in which a job was affected by missing its own write. */
export type Harm = 'stale-read' | 'changed-nothing' | 'outdated-role'

/** `past` completes "3 jobs …", and `present` completes "make a job …". */
export const HARM_WORDS: Readonly<Record<Harm, { readonly past: string; readonly present: string }>> = {
  'stale-read': { past: 'read a stale value', present: 'read a stale value' },
  'changed-nothing': { past: 'sent a write that changed nothing', present: 'send a write that changes nothing' },
  'outdated-role': { past: 'got credentials from an outdated role', present: 'get credentials from an outdated role' },
}

/** Returns the harm of the response with these marks. */
export const findHarm = (marks: readonly ResponseMark[] = NO_MARKS): Harm =>
  marks.findLast((mark): mark is Harm => mark in HARM_WORDS) ?? 'stale-read'
