/**
 * Checks the verdicts of `grade` on the cases in `cases/`. A case has this form:
 *
 *     == ✗ a title
 *     grade --only new-token
 *     the program, as `driver/program.ts` describes it
 *     ----
 *     the runs of the program, and the report
 *
 * The title begins with a mark for each trial: `✓` passed, `~` passed with partial coverage, `✗` failed, `?` undecided
 * or not tested, and `-` not applicable. A final `!` means that the grade is inconclusive.
 *
 * With UPDATE=1, the text below `----` is rewritten. The marks never are, so decide on them before you run a new case.
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { listFiles } from '../../../../fourtwelve/clone/sources.js'
import { createSharedFolder } from '../../../../../test/kit/folders.ts'
import { describeGrade, markGrade } from './driver/describe-grade.ts'
import { gradeCase } from './driver/grade-case.ts'

const CASES = join(import.meta.dirname, 'cases')
const IS_UPDATE = process.env['UPDATE'] !== undefined
const CASE = /^(?<input>== (?<marks>\S+) (?<title>.+)\ngrade(?<flags>.*)\n(?<code>[^]*?)^----\n)(?<expected>[^]*)$/m

const tokenLog = join(createSharedFolder('fourtwelve-verdicts-'), 'tokens')

const splitWords = (line: string): readonly string[] =>
  Array.from(line.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word)

describe.each(listFiles(CASES))('%s', (name) => {
  const file = join(CASES, name)
  const blocks = readFileSync(file, 'utf8')
    .replaceAll('\r\n', '\n')
    .split(/^(?=== )/m)
  if (IS_UPDATE) afterAll(() => writeFileSync(file, `${blocks.join('').trimEnd()}\n`))

  for (const [at, block] of blocks.entries()) {
    if (at === 0 && block.startsWith('#')) continue
    const parts = CASE.exec(block)?.groups
    if (parts === undefined) throw new Error(`${name}: this case lacks its "grade" or its "----":\n${block}`)
    const { input, marks, title, flags, code, expected } = parts
    test(title, async () => {
      const graded = await gradeCase(splitWords(flags), code, { tokenLog })
      const actual = describeGrade(graded)
      if (IS_UPDATE) blocks[at] = `${input}${actual}\n\n`
      else expect(actual).toBe(expected.trimEnd())
      expect(markGrade(graded.report), actual).toBe(marks)
    })
  }
})

const TWO_TRIALS = ['--only', 'rate-limit,redirect']

test('reports its progress, restores local files before each run, and logs the tokens', async () => {
  const events: string[] = []
  const ownLog = `${tokenLog}-of-logins`
  await gradeCase(TWO_TRIALS, 'client.retries = 6; await logIn()', {
    tokenLog: ownLog,
    onTrial: (trial, done, all) => events.push(`${trial} ${done}/${all}`),
    saveLocalState: () => () => events.push('run'),
  })
  expect(events).toEqual(['baseline 0/3', 'run', 'run', 'rate-limit 1/3', 'run', 'redirect 2/3', 'run'])
  expect(readFileSync(ownLog, 'utf8')).toMatch(/^(?:[\da-f]{16}\n){4}$/)
})

test.each([1, 2, 3, 4])('an interruption in run %d ends the grade at once', async (last) => {
  let [runs, interrupt] = [0, (): void => undefined]
  let hasContinued = false
  const graded = await gradeCase(TWO_TRIALS, `client.retries = 6; await get('db'); await sleep(30_000)`, {
    tokenLog,
    interrupted: new Promise<void>((resolve) => (interrupt = resolve)),
    saveLocalState: () => () => {
      if (++runs === last) setTimeout(interrupt, 10_000)
      if (runs === last) setTimeout(() => (hasContinued = true), 11_000)
    },
  })
  expect([graded, runs, hasContinued]).toEqual([null, last, false])
})

test('a check that the shell cannot find is an error of the user', async () => {
  for (const flag of ['--until', '--always'])
    await expect(gradeCase([flag, 'absent'], `await get('db'); await sleep(500)`, { tokenLog })).rejects.toThrow(
      `${flag} is a shell command, and it was not found: absent`,
    )
})
