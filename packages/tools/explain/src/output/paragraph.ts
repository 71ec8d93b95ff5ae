/** Types and helpers that all paragraphs in the output of `explain` share. */

import type { LagRole } from '../catalog/known-error.ts'

/** The lines of one paragraph of output. The first line is its heading. */
export type Paragraph = readonly string[]

/**
 * A long list of items of one kind, such as tokens, is cut to this many. A log can have thousands of tokens, whose
 * explanations would all be alike.
 */
export const SHOWN_MAX: number = 3

export const LAG_WORDS: Readonly<Record<LagRole, string>> = { yes: 'Yes.', possibly: 'Possibly.', no: 'No.' }

export const formatTimes = (count: number): string => (count > 1 ? ` (${count.toLocaleString('en-US')} times)` : '')
