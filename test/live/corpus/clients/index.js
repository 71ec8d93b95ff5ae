/** All clients of the corpus (test/live/corpus/README.md). */

import { CORRECT } from './correct.js'
import { EFFECT_BUGS } from './effect-bugs.js'
import { LAST_RETRY_BUGS } from './last-retry-bugs.js'
import { REDIRECT_BUGS } from './redirect-bugs.js'
import { RETRY_BUGS } from './retry-bugs.js'

export { CORRECT }
export const BUGS = [...RETRY_BUGS, ...REDIRECT_BUGS, ...EFFECT_BUGS, ...LAST_RETRY_BUGS]
export const CLIENTS = [...BUGS, ...CORRECT]
