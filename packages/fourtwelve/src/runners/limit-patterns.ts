/** Limits the time of the regular expressions in `matches`, so that one that backtracks cannot hang a run. */

import { setPatternTest } from '@fourtwelve/scenario'
import { createContext, Script, type Context } from 'node:vm'

const ATTEMPT_MS_MAX = 200
/** A match is tried several times, because a stall of the machine can make a single attempt time out. */
const USUAL_LIMITS = { attempts: 5, timeout: ATTEMPT_MS_MAX }
/** A pattern that has been too slow gets less time for later texts, so that a run with many jobs still ends soon. */
const LIMITS_WHEN_SLOW = { attempts: 2, timeout: 5 }
/**
 * A text up to this length is matched without a timeout, if the pattern has no group and few quantifiers. That saves
 * the thread that Node.js starts for each timeout.
 */
const SHORT_TEXT_MAX = 300
const MAY_BACKTRACK = /\(|(?:[*+?{][^*+?{]*){3}/

const slowPatterns = new Set<string>()
let sandbox: { readonly script: Script; readonly context: Context } | undefined

/** Limits the time of every pattern that a scenario applies in this thread. */
export const limitPatterns = (): void => setPatternTest(testInTime)

function testInTime(pattern: string, text: string): boolean | null {
  if (text.length <= SHORT_TEXT_MAX && !MAY_BACKTRACK.test(pattern)) return new RegExp(pattern).test(text)
  const { attempts, timeout } = slowPatterns.has(pattern) ? LIMITS_WHEN_SLOW : USUAL_LIMITS
  sandbox ??= { script: new Script('new RegExp(pattern).test(text)'), context: createContext() }
  const { script, context } = sandbox
  for (let attempt = 0; attempt < attempts; attempt++) {
    try {
      return script.runInContext(Object.assign(context, { pattern, text }), { timeout }) === true
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    }
  }
  slowPatterns.add(pattern)
  return null
}
