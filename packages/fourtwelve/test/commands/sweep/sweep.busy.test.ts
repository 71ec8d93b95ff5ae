/** `sweep` and `merge`, with short curves. */

import { WORKLOADS } from '@fourtwelve/comparison'
import type { SweepJson } from '@fourtwelve/report'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createSharedFolder } from '../../../../../test/kit/folders.ts'
import { leaveToLong } from '../../../../../test/kit/long-tests.ts'
import { command, type Ended } from '../../memory-io.ts'
import { startIn } from '../../start-process.ts'
import { simulateInThisThread } from '../../this-thread.ts'

simulateInThisThread()

const folder = createSharedFolder('fourtwelve-sweep-')
const start = startIn(folder)

const json = ({ code, out, err }: Pick<Ended, 'code' | 'out' | 'err'>): SweepJson => {
  expect({ code, err }).toEqual({ code: 0, err: expect.stringMatching(/^running .+\n$/) })
  return JSON.parse(out) as SweepJson
}
/** Three curves of three points. */
const SMALL = ['--over', 'lag=100ms,2s,3s', '--only', 'none,go,batch', '--set', 'duration=2s', '--rate', '20/s']

describe('sweep', () => {
  it('finds where half of the jobs of a Go client fail: 3.75 s', async () => {
    const argv = ['sweep', '--over', 'lag=3s..5s', '--only', 'go', '--flow', 'login-and-read', '--json']
    const { points, break_points: breakPoints } = json(await command(argv))
    const half = breakPoints.find(({ kind }) => kind === 'half-of-jobs-fail')
    expect(half?.lag_ms).toBeGreaterThan(3650)
    expect(half?.lag_ms).toBeLessThan(3850)
    const lags = points.map(({ lag_ms: lag }) => Number(lag))
    expect(lags).toEqual(lags.toSorted((a, b) => a - b))
    expect(points[0]?.rows).toMatchObject([{ mitigation: 'go', failed: 0 }])
  })

  it('does not call a curve free of harm if only its samples are', async () => {
    const { out } = await command('sweep --over lag=2s,3060ms --only read-your-writes --jobs 1'.split(' '))
    expect(out).toMatch(/^read-your-writes {2}· +x$/m)
    expect(out.replaceAll(/\s+/g, ' ')).toContain('an unlucky run begins to fail between 2s and 3.06s of lag')
    expect(out).not.toContain('No job failed')
  })

  it('finds stale reads that occur at neither end of the range', async () => {
    const { out } = await command('sweep --over lag=10ms..10s --only new-token-forwarding --jobs 1'.split(' '))
    expect(out).toMatch(/^new-token-forwarding +░+ *·+$/m)
    expect(out).not.toContain('No job failed')
  })

  it('prints a sweep of the built-in jobs as Markdown', async () => {
    const { out } = await command('sweep --over lag=100ms,1s --only none,active-only --markdown --jobs 1'.split(' '))
    expect(out).toMatch(/^\*\*No job failed .* with: active-only\*\*/)
    expect(out).toContain('| none | jobs fail at 100ms of lag already')
    expect(out).toMatch(/^\| 100ms \| \d+% \| \d+% \|/m)
  })

  leaveToLong(() =>
    it.each(Object.keys(WORKLOADS))('skips no break point of the flow %s for its chart', async (flow) => {
      const argv = `sweep --over lag=0s..8s --flow ${flow} --only go,new-token-forwarding --jobs 1`.split(' ')
      const whole = await command(['merge', 'all'], { files: { all: (await command([...argv, '--json'])).out } })
      const [brief, expected] = [await command(argv), whole].map(({ out }) =>
        out.slice(out.indexOf('· all jobs work')).replaceAll(/least\s+\d+/g, ''),
      )
      expect(brief).toBe(expected)
    }),
  )

  leaveToLong(() =>
    it('finds a later break point with five retries, whose waits add up to 18.75 s on average', async () => {
      const argv = ['sweep', '--over', 'lag=14s..24s', '--only', 'go-retry-5', '--flow', 'login-and-read', '--json']
      const half = json(await command(argv)).break_points.find(({ kind }) => kind === 'half-of-jobs-fail')
      expect(half?.lag_ms).toBeCloseTo(18_750, -3)
    }),
  )

  leaveToLong(() =>
    it('has a curve for each combination of the other axes', async () => {
      const sweep = json(await command(['sweep', ...SMALL, '--over', 'standbys=1,2', '--json']))
      expect(sweep.points.map(({ lag_ms: lag, standbys }) => [standbys, lag])).toEqual([
        [1, 100],
        [1, 2000],
        [1, 3000],
        [2, 100],
        [2, 2000],
        [2, 3000],
      ])
      for (const { rows } of sweep.points)
        expect(rows.map(({ mitigation }) => mitigation)).toEqual(['none', 'go', 'batch'])
    }),
  )

  it.each([
    [['--over', 'speed=1'], 'the built-in jobs vary only in lag, standbys and rate'],
    [['--over', 'lag=1s,raft'], 'takes only fixed times'],
    [['--over', 'lag=1s..2s', '--over', 'rate=1/s..9/s'], 'Only one range is possible'],
    [['--over', 'lag=1s..2s', '--lag', '1s'], '--lag and --over lag=... exclude each other'],
    [['--over', 'lag=1s..2s', '--shard', '3/2'], 'from 1/n to n/n'],
    [['--over', 'lag=1s..2s', '--shard', '/2'], 'JOB_COMPLETION_INDEX is not set'],
    [[], 'sweep needs --over'],
  ])('rejects %s', async (argv, message) => {
    const { code, out, err } = await command(['sweep', ...argv])
    expect({ code, out }).toEqual({ code: 4, out: '' })
    expect(err).toContain(message)
  })
})

describe('merge', () => {
  it('joins the parts into what one machine prints', async () => {
    const whole = start('sweep', ...SMALL, '--json', '--report', 'whole.html')
    expect((await command(['sweep', ...SMALL, '--shard', '1/2', '--save', join(folder, 'one.json')])).code).toBe(0)
    const one = readFileSync(join(folder, 'one.json'), 'utf8')
    const unfinished = one.replace('"finished":true', '"finished":false')
    const files = {
      'one.json': one,
      'two.json': (await command(['sweep', ...SMALL, '--shard', '2/2', '--json'])).out,
      'cut.json': unfinished,
      'empty.json': '',
      'half.json': unfinished.slice(0, 100),
      'other.json': one.replace(/"digest":"/, '$&0'),
      'fuzz.json': one.replace('"kind":"sweep"', '"kind":"fuzz"'),
    }
    const merge = (...paths: readonly string[]): Promise<Ended> => command(['merge', ...paths, '--json'], { files })
    const merged = await merge('two.json', 'one.json', '--report', 'merged.html')
    expect(merged.out).toBe(whole.out)
    expect(merged.files.get('merged.html')).toBe(readFileSync(join(folder, 'whole.html'), 'utf8'))

    const problems: readonly (readonly [readonly string[], string])[] = [
      [['one.json'], 'part 2 of 2 is missing: run `npx fourtwelve sweep'],
      [['one.json', 'one.json'], 'are both part 1 of 2'],
      [['cut.json', 'two.json'], 'cut.json is not finished'],
      [['one.json', 'empty.json'], 'empty.json is empty: delete it, and repeat the command'],
      [['half.json'], 'half.json is not JSON'],
      [['other.json', 'two.json'], 'from different files or versions of fourtwelve'],
      [['two.json', 'fuzz.json'], 'fuzz.json is not a result of `fourtwelve sweep`'],
    ]
    for (const [paths, message] of problems) {
      const { code, err } = await merge(...paths)
      expect(err).toContain(message)
      expect(code).toBe(4)
    }
  })
})
