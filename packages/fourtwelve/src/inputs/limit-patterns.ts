/** Limits the time of the regular expressions in `matches`, so that one that backtracks cannot hang a run. */

import { setPatternTest } from '@fourtwelve/scenario'
import { createContext, Script, type Context } from 'node:vm'
import { estimateSteps } from './pattern-steps.ts'

const ATTEMPT_MS_MAX = 200
/** A match is tried several times, because a stall of the machine can make a single attempt time out. */
const USUAL_LIMITS = { attempts: 5, timeout: ATTEMPT_MS_MAX }
/** A pattern that has been too slow gets less time for later texts, so that a run with many jobs still ends soon. */
const LIMITS_WHEN_SLOW = { attempts: 2, timeout: 5 }
/** A match of at most this many steps runs without a timeout, because Node.js starts a thread for each timeout. */
const UNTIMED_STEPS_MAX = 100_000_000
const CACHED_TEXTS_MAX = 100

const slowPatterns = new Set<string>()
/** A match that runs under a timeout is slow to start, so its result is cached by pattern and by text. */
const caches = new Map<string, Map<string, boolean>>()
let sandbox: { readonly script: Script; readonly context: Context } | undefined

/** Limits the time of every pattern that a scenario applies in this thread. */
export const limitPatterns = (): void => setPatternTest(testInTime)

function testInTime(pattern: string, text: string): boolean | null {
  const cache = caches.get(pattern) ?? new Map<string, boolean>()
  const cached = cache.get(text)
  if (cached !== undefined) return cached
  if (estimateSteps(pattern, text.length) <= UNTIMED_STEPS_MAX) return new RegExp(pattern).test(text)
  const { attempts, timeout } = slowPatterns.has(pattern) ? LIMITS_WHEN_SLOW : USUAL_LIMITS
  sandbox ??= { script: new Script('new RegExp(pattern).test(text)'), context: createContext() }
  const { script, context } = sandbox
  for (let attempt = 0; attempt < attempts; attempt++) {
    try {
      const isMatch = script.runInContext(Object.assign(context, { pattern, text }), { timeout }) === true
      if (cache.size >= CACHED_TEXTS_MAX) cache.clear()
      caches.set(pattern, cache.set(text, isMatch))
      return isMatch
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    }
  }
  slowPatterns.add(pattern)
  return null
}
