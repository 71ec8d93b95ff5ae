/** The pages work without a mouse, and the commands that they print give their figures. */

import { startCluster } from 'fourtwelve'
import { readFileSync } from 'node:fs'
import type { Locator, Page } from 'playwright-core'
import { describe, expect, it, onTestFinished } from 'vitest'
import { leaveRowsToLong, leaveToLong, sampleRows } from '../../kit/long-tests.ts'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'
import { hasBrowser } from './browser.ts'
import { REPORT, saveViews, settled } from './saved-views.ts'

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true }
const CLIPBOARD = { permissions: ['clipboard-read', 'clipboard-write'] }
const FILE = 'scenarios/29-health-check-drops-standbys.yaml'
const FILE_WITH_LINKS = 'scenarios/45-login-storm-in-two-clusters.yaml'
const MOVES = 10

/** Drags a handle to the right, and returns its text afterwards. */
async function drag(page: Page, handle: Locator, pixels: number, by: 'finger' | 'mouse'): Promise<string | null> {
  await handle.evaluate((element) => element.scrollIntoView({ block: 'center' }))
  const box = await handle.boundingBox()
  if (box === null) throw new Error('the handle is not visible')
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2]
  if (by === 'mouse') {
    await page.mouse.move(x, y)
    await page.mouse.down()
    await page.mouse.move(x + pixels, y, { steps: MOVES })
    await page.mouse.up()
  } else {
    const session = await page.context().newCDPSession(page)
    await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }] })
    for (let move = 1; move <= MOVES; move++) {
      const touchPoints = [{ x: x + (pixels * move) / MOVES, y }]
      await session.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints })
    }
    await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
  }
  await page.evaluate('new Promise(requestAnimationFrame)')
  return handle.textContent()
}

/** Presses Tab until the control has the focus. */
async function tabTo(page: Page, control: Locator): Promise<void> {
  const TABS_MAX = 100
  for (let tabs = 0; tabs < TABS_MAX; tabs++) {
    await page.keyboard.press('Tab')
    if (await control.evaluate((element) => element.matches(':focus'))) return
  }
  throw new Error('Tab does not reach the control')
}

async function copy(page: Page, title: RegExp): Promise<string> {
  const button = page.getByRole('button', { name: title }).first()
  await tabTo(page, button)
  await page.keyboard.press('Enter')
  await page.locator(':focus', { hasText: 'Copied' }).waitFor()
  return page.evaluate<string>('navigator.clipboard.readText()')
}

/** Runs a printed `compare`, and returns a row of its JSON. */
async function paste(text: string, mitigation: string) {
  const words = text.match(/'[^']*'|\S+/g)?.map((word) => word.replaceAll("'", '')) ?? []
  const files = { [FILE_WITH_LINKS]: readFileSync(new URL(`../../../${FILE_WITH_LINKS}`, import.meta.url), 'utf8') }
  // A table shows every row that `--only` names, but perhaps not all others.
  if (!words.includes('--only')) {
    const { out } = await command(words.slice(2), { files })
    expect(out).toMatch(new RegExp(`^. ${mitigation.replace('+', '\\+')} `, 'm'))
  }
  const json = await command([...words.slice(2), '--json'], { files })
  return JSON.parse(json.out).rows.find((row) => row.mitigation === mitigation)
}

describe.skipIf(!hasBrowser())('a page', () => {
  const { open, openAddress, save } = saveViews()

  it.each(
    sampleRows(3, [
      ['playground', '.lag-word'],
      ['playground', '.pill.lag'],
      ['playground', '.pill.time'],
      ['playground', '.knob'],
      ['steps', '.lag-word'],
      ['comparison', '.lag-word'],
      ['comparison', '.knob'],
    ]),
  )('%s lets a finger drag %s as far as a mouse does', async (view, selector) => {
    const texts: (string | null)[] = []
    for (const by of ['finger', 'mouse'] as const) {
      const { page } = await open(view, '', by === 'finger' ? PHONE : { viewport: PHONE.viewport })
      const handle = page.locator(selector).first()
      const before = await handle.textContent()
      texts.push(await drag(page, handle, 60, by))
      expect(texts.at(-1)).not.toBe(before)
      await page.close()
    }
    expect(texts[0]).toBe(texts[1])
  })

  it('of the console can be dragged by a finger, copies by keyboard, and ignores the second click on Kill', async () => {
    const cluster = await startCluster({ standbys: 2, lag: '1s' })
    onTestFinished(() => cluster.stop())
    const phone = await openAddress(cluster.controlAddress, PHONE)
    await drag(phone.page, phone.page.getByRole('slider', { name: 'Lag of n1' }), 60, 'finger')
    const { page } = await openAddress(cluster.controlAddress, CLIPBOARD)
    await page.locator('[aria-label="Lag of n1"][aria-valuenow="4"]').waitFor()
    expect(await copy(page, /^Copy: The address/)).toBe(`export VAULT_ADDR=${cluster.url}`)

    const sent: string[] = []
    page.on('request', (request) => request.method() === 'POST' && sent.push(request.url()))
    await page.getByRole('button', { name: 'Kill n1' }).click()
    await page.getByRole('button', { name: 'Restart n1' }).waitFor()
    await page.mouse.down({ clickCount: 2 })
    await page.mouse.up({ clickCount: 2 })
    await page.getByRole('button', { name: 'Hold n2' }).click()
    await page.getByRole('button', { name: 'Release n2' }).waitFor()
    expect(sent.map((url) => url.split('/').at(-1))).toEqual(['kill', 'hold'])
  })

  it.each([
    ['playground', /^Copy: In haproxy/, /^option httpchk .*\nhttp-check/],
    ['comparison', /^Copy: In /, /\S/],
    ['steps', /^Copy: The same run/, /^npx fourtwelve run scenarios\/01\S+ /],
    ['sweep', /^Copy: The same/, /^npx fourtwelve sweep /],
  ])('%s copies %s by keyboard', async (view, title, text) => {
    const { page } = await open(view, '', CLIPBOARD)
    const shown = await page
      .locator('figure', { has: page.getByRole('button', { name: title }) })
      .first()
      .locator('pre')
      .textContent()
    expect(shown).toMatch(text)
    expect(await copy(page, title)).toBe(shown)
  })

  it('selects every job of a long playground by keyboard', async () => {
    await save('long', 'playground', FILE, '--out', REPORT)
    const { page } = await open('long')
    const grid = page.locator('.jobs [role=slider]')
    await page.getByText('1 to 200 of 900 jobs').waitFor()
    await tabTo(page, page.getByRole('button', { name: 'Later jobs' }))
    await page.keyboard.press('Enter')
    await page.getByText('201 to 400 of 900 jobs').waitFor()
    await tabTo(page, grid)
    await page.keyboard.press('ArrowLeft')
    await page.waitForURL(/job=200\b/)
    await tabTo(page, page.getByRole('button', { name: 'Next problem' }))
    await page.keyboard.press('Enter')
    await page.locator('.jobs [aria-valuetext$="failed"]').waitFor()
  })

  it('opens the job of its address at any lag', async () => {
    const { page } = await open('playground', '#lag=0.25s&job=47')
    await page.getByRole('img', { name: /^Job 47 with 250 ms/ }).waitFor()
  })

  it.each([
    ...sampleRows(2, [
      [[], '#lag=3.5s&with=retry', 'go'],
      [['--dialect', 'openbao'], '#dialect=openbao&lag=1.5s&with=wait', 'await-state+longer-wait'],
    ] as const),
    ...leaveRowsToLong([
      [['--platform', 'kubernetes'], '', 'none'],
      [[FILE_WITH_LINKS], '', 'none'],
    ] as const),
  ])('of playground %j%s prints a command that gives its counts', async (flags, hash, mitigation) => {
    await save('own', 'playground', ...flags, '--out', REPORT)
    const { page } = await open('own', hash, CLIPBOARD)
    await page.locator('.identity', { hasNotText: '…' }).waitFor()
    await page.locator('tr.chosen .estimate').first().waitFor({ state: 'detached' })
    const row = await paste(await copy(page, /^Copy: The same run on/), mitigation)
    const count = (kind: string): string => `${Math.round(row[kind] * row.jobs)}`.replace(/^0$/, `none of ${row.jobs}`)
    const cells = await page.locator('tr.chosen td:not(.axis)').allInnerTexts()
    expect(cells.slice(0, 2).map((cell) => /^(none of )?\d+/.exec(cell)?.[0])).toEqual([
      count('failed_share'),
      count('old_value_share'),
    ])
  })

  leaveToLong(() =>
    it('of a comparison prints commands that give its rows at another lag, and the counts of an opened run', async () => {
      const { page } = await open('comparison', '#lag=3.5s', CLIPBOARD)
      await page.locator('.estimate').first().waitFor({ state: 'detached' })
      const row = page.locator('tr', { has: page.locator('.title', { hasText: /^go$/ }) })
      const { failed_share: share, jobs } = await paste(await copy(page, /^Copy: The same on/), 'go')
      expect(await row.locator('td.bad').first().innerText()).toContain(`${Math.round(share * 100)} %`)
      await row.getByRole('button', { name: /run/ }).click()
      await page.locator('h1:visible', { hasText: `${Math.round(share * jobs)} of ${jobs} jobs failed` }).waitFor()
      await settled(page)
      expect(await paste(await copy(page, /^Copy: The same run/), 'go')).toMatchObject({ failed_share: share, jobs })
    }),
  )
})
