import { expect, test } from 'vitest'
import { countOutOf, formatLabeled, formatScreen, formatVerdict, PLAIN } from '../src/index.ts'

const narrow = { ...PLAIN, columns: 50 }

test('a screen ends with its verdict, and wraps everything but the hints', () => {
  const screen = {
    subject: ['Can every job read its secret?'],
    results: [
      formatLabeled(
        [
          ['jobs', '18 ok', '2 failed'],
          ['requests', '59'],
        ],
        narrow,
      ),
      [],
    ],
    warnings: ['The log of one standby is missing, so some stale reads were not seen.'],
    hints: ['find a fix: npx fourtwelve compare deploy.yaml --lag 5s'],
    verdict: formatVerdict('fail', `${countOutOf(2, 2000, 'job')} failed, but deploy.yaml:25 allows none`, narrow),
  }
  expect(formatScreen(screen, narrow)).toBe(`Can every job read its secret?

  jobs      18 ok
            2 failed
  requests  59

warning: The log of one standby is missing, so
         some stale reads were not seen.
hint: find a fix: npx fourtwelve compare deploy.yaml --lag 5s

FAIL  2 of 2,000 jobs failed, but deploy.yaml:25
      allows none
`)
})
