/** Pages give the advice of `compare`, in a real Chromium. */

import { WORKLOADS } from '@fourtwelve/comparison'
import type { ComparisonJson } from '@fourtwelve/report'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'
import { leaveToLong, sampleRows } from '../../kit/long-tests.ts'
import { accessibilityProblems, badLabels, hasBrowser, launch, openPage } from './browser.ts'

const PAGE = 'page.html'
const FILES = {
  'hvac.yaml': `${WORKLOADS.jwt.text}client: hvac\ncan_change: jobs\n`,
  'logged.yaml': `${WORKLOADS['hand-over'].text}    observed: { jobs: 100, old_reads: 90, missing_reads: 0 }\n`,
  'broken.yaml': WORKLOADS.jwt.text.replace('get: secret/data/db', 'get: sys/audit'),
}

describe.skipIf(!hasBrowser())('the advice', () => {
  let browser: Browser
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-advice-'))
  const path = join(folder, PAGE)
  beforeAll(async () => {
    browser = await launch()
  })
  afterAll(async () => {
    await browser.close()
    rmSync(folder, { recursive: true })
  })

  async function open(...argv: readonly string[]) {
    const { files, out, err } = await command(argv, { files: FILES })
    expect(files.has(PAGE), err).toBe(true)
    writeFileSync(path, files.get(PAGE) ?? '')
    return { out, ...(await openPage(browser, pathToFileURL(path).href, { reducedMotion: 'reduce' })) }
  }

  it.each(
    sampleRows(3, [
      { workload: [], marked: ['Active node only'] },
      { workload: ['--flow', 'jwt'], marked: ['Forward new tokens'] },
      { workload: ['hvac.yaml'], marked: [] },
    ]),
  )('of the playground is that of compare $workload', async ({ workload, marked }) => {
    const { out } = await command(['compare', ...workload, '--runs', '1', '--verbose'], { files: FILES })
    const { page, problems } = await open('playground', ...workload, '--out', PAGE)
    await page
      .locator('figure', { hasText: 'The same run on' })
      .getByText(workload.join(' ') || 'compare')
      .waitFor()
    await page.locator('.advice[open]').waitFor()
    const squeeze = (text: string) => text.replaceAll(/\s+/g, ' ')
    const parts = await page.locator('.advice :is(summary, .warning, pre):not(.caveats *)').allInnerTexts()
    expect(parts.length).toBeGreaterThan(1)
    for (const part of parts) expect(squeeze(out)).toContain(squeeze(part))
    const costs = (await page.locator('.advice .cost').innerText()).replace('Cost: ', '').split(/(?<=\.) /)
    expect(costs.length).toBeLessThanOrEqual(3)
    expect(costs.filter((sentence) => squeeze(out).includes(sentence))).not.toEqual([])
    expect(await page.locator('tr:has(.badge) .title').allInnerTexts()).toEqual(marked)
    expect(await page.locator('main').innerText()).not.toMatch(/no job fails/i)
    expect(problems).toEqual([])
  })

  leaveToLong(() =>
    it('comes first in a report, which folds most rows and stays small', async () => {
      const { page, out, problems } = await open('compare', '--runs', '1', '--json', '--report', PAGE)
      const { rows, recommendation } = JSON.parse(out) as ComparisonJson
      const text = await page.locator('main').innerText()
      expect(text).toMatch(
        /^Recommended: active-only.*\(tested .*Cost:.*well-known clients.*today.*none of 100.*more mitigations.*Assumptions/s,
      )
      expect(await page.locator('.recommendation pre').allInnerTexts()).toEqual(
        recommendation?.code.map((lines) => lines.text),
      )
      // The advice for a busy node and the advice that keeps reads on the standbys share one of the unfolded rows.
      expect(recommendation?.when_busy).toBe(recommendation?.failover?.keeps_reads?.mitigation)
      expect(await page.locator('.group .title').count()).toBe(8)
      expect(await badLabels(page)).toEqual([])
      expect(await accessibilityProblems(page)).toEqual([])
      await page.getByText('more mitigations').click()
      await page.locator('.others .timeline').first().waitFor()
      expect(await page.locator('.group .title').count()).toBe(rows.length)
      expect(await page.locator('.strip .never').count()).toBe(
        rows.filter((row) => row.failed === 0 && row.verdict !== 'unconfirmed' && row.holds_up_to_ms === null).length,
      )
      expect(await page.locator('main').innerText()).not.toMatch(/no job fails/i)
      const row = page.locator('tr', { has: page.getByText('sticky+longer-wal-wait', { exact: true }) })
      await row.getByRole('button', { name: 'How to apply it, and its cost' }).click()
      await page.locator('.pasted').getByText('best_effort_wal_wait_duration').first().waitFor()
      const html = readFileSync(path, 'utf8')
      // A report may be larger than the playground's 500 KB, because it also has a recorded run for each mitigation.
      expect(gzipSync(html).length).toBeLessThan(515_000)
      expect(gzipSync(html.slice(0, html.indexOf('</svg>', html.indexOf('class="timeline')))).length).toBeLessThan(
        60_000,
      )
      expect(problems).toEqual([])
    }),
  )

  it('begins with the objection of the log, and has the table of the clients', async () => {
    const { page, out, problems } = await open('compare', 'logged.yaml', '--only', 'none,active-only', '--report', PAGE)
    const squeeze = (text: string) => text.replaceAll(/:?\s+/g, ' ').trim()
    const shown = squeeze(await page.locator('.recommendation').innerText())
    expect(shown).toMatch(
      /^Recommended active-only The audit log disagrees.* It does not cover .* reader .* node crashes/,
    )
    expect(squeeze(out)).toContain(squeeze(await page.locator('.recommendation .doubt').innerText()))
    expect(await page.locator('.small-picture .mark.old').count()).toBe(1)
    expect(await badLabels(page)).toEqual([])
    expect(await accessibilityProblems(page)).toEqual([])
    expect(problems).toEqual([])
  })

  it('is refused where jobs fail without lag', async () => {
    const { page, problems } = await open('compare', 'broken.yaml', '--only', 'none,go', '--report', PAGE)
    expect(await page.locator('.recommendation').innerText()).toMatch(
      /^UNKNOWN: the figures below are not valid\s+.*fail even without lag/,
    )
    expect(await page.locator('.chosen').count()).toBe(0)
    expect(problems).toEqual([])
  })
})
