/** Shortens an error about a scenario for Markdown and JUnit, which more people read than the file. */

const PLACE = /^(?:--set [^=]*(?==)|.*?:\d+:\d+(?=: ))/

/**
 * Returns where the first error is, or null if it is not about the file's content. Any other part of the message may
 * quote a password: the value, the excerpt, and even a key, as in `{ password:pw }`.
 */
export const findProblemPlace = (problem: string): string | null => PLACE.exec(problem)?.[0] ?? null
