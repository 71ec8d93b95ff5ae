/** Playground and reports in a real Chromium. Each is one file, opened from disk. */

import type { ComparisonJson } from '@fourtwelve/report'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { deflateSync } from 'node:zlib'
import type { Locator, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'
import { startIn } from '../../../packages/fourtwelve/test/start-process.ts'
import { formatJobTime, formatLag, formatSpacedShare } from '../../../packages/reporting/page/dist/frame/format.js'
import { accessibilityProblems, badLabels, hasBrowser } from './browser.ts'
import { REFERENCE_FIGURES, REFERENCE_LAGS } from './reference-figures.ts'
import { REPORT, saveViews, settled } from './saved-views.ts'

const STATES = [
  'lag=0s',
  'lag=0.1s&job=12',
  'lag=0.4s&with=retry&job=3',
  'lag=1s&with=batch&job=70',
  'lag=2s&with=token&job=31',
  'lag=2.5s&with=index&job=20',
  'lag=3s&with=sticky&job=99',
  'lag=4s&with=proxy',
  'lag=5s&with=index&job=50',
  'lag=6s&with=retry&job=50',
  'lag=6s&with=token',
  'at=3s',
]
/** As `compare` and the page name them. */
const ANSWERS = {
  none: 'Do nothing',
  'active-only': 'Active node only',
  go: 'Retry 412 and 5xx',
  'read-your-writes': 'Send X-Vault-Index',
  'new-token-forwarding': 'Forward new tokens',
  'proxy-forward': 'Vault Proxy',
  batch: 'Batch tokens',
  sticky: 'Sticky routing',
}

/** What somebody writes whose jobs are others. */
const OWN = 'own.yaml'
const OWN_SCENARIO = `question: What happens to jobs that only read?
topology: { standbys: 2 }
lag: 500ms
duration: 3s
seed: 7
given:
  policies: { ci: 'path "secret/data/*" { capabilities = ["read"] }' }
  users: { ci: { password: pw, token_policies: [ci] } }
  secrets: { secret/data/db: { password: letmein } }
clients:
  - name: reader
    arrival: { rate: 10/s }
    flow:
      - { post: auth/userpass/login/ci, token: none, body: { password: pw }, save: { tok: auth.client_token } }
      - { get: secret/data/db, token: tok }
`

/** Without the stall, its jobs succeed: a login waits for its own standby. */
const STALL_SCENARIO = `${OWN_SCENARIO.replace('lag: 500ms', 'lag: { dist: uniform, min: 100ms, max: 300ms }')
  .replace('duration: 3s', 'duration: 4s')
  .replace('arrival:', 'routing: sticky\n    arrival:')}faults:
  - { at: 500ms, do: hold, target: n0->n2, for: 3s }
`

/** A tenth of a second is shorter in every picture. */
const STEP_PIXELS = 17

/** The heads of three nodes, what they lack, the cursor, and labels of the axis next to it. */
const DRAWN_MAX = 50

type Figures = Readonly<Record<string, readonly string[]>>

/** What the table says: failed, stale value, time, load of the active node. */
async function shownFigures(page: Page): Promise<Figures> {
  const rows = await page.locator('.comparison tbody tr').all()
  return Object.fromEntries(
    await Promise.all(
      rows.map(async (row) => [
        await row.locator('.title').innerText(),
        (await row.locator('td:not(.axis)').allInnerTexts()).map((text) => text.trim()),
      ]),
    ),
  ) as Figures
}

const printed = new Map<string, Promise<Figures>>()

/** What `compare` prints. */
function printedFigures(lag: string): Promise<Figures> {
  const known = printed.get(lag) ?? compare(lag)
  printed.set(lag, known)
  return known
}

async function comparedRows(lag: string, file: readonly string[] = []): Promise<ComparisonJson['rows']> {
  const only = Object.keys(ANSWERS).join(',')
  const { out } = await command(['compare', ...file, '--lag', lag, '--runs', '1', '--only', only, '--json'], {
    files: { [OWN]: OWN_SCENARIO },
  })
  return (JSON.parse(out) as ComparisonJson).rows
}

async function compare(lag: string, file: readonly string[] = []): Promise<Figures> {
  const rows = await comparedRows(lag, file)
  const time = (ms: number | null): string => (ms === null ? 'never' : formatJobTime(ms))
  return Object.fromEntries(
    rows.map((row) => [
      ANSWERS[row.mitigation as keyof typeof ANSWERS],
      [
        ...[row.failed, row.old_value].map((jobs) => (jobs === 0 ? `none of ${row.jobs}` : `${jobs}`)),
        time(row.job_time_ms.p95),
        formatSpacedShare(row.active_busy),
      ],
    ]),
  )
}

describe.skipIf(!hasBrowser())('the page', () => {
  const { folder, save, open } = saveViews()

  it('has room for all labels in every state', async () => {
    const { page } = await open('playground')
    for (const state of STATES) {
      await page.evaluate(`location.hash = '${state}'`)
      await settled(page)
      expect({ state, labels: await badLabels(page) }).toEqual({ state, labels: [] })
    }
  })

  it.each(['19-lag-idle-vs-busy', '44-read-in-another-cluster', '47-mount-hidden-from-a-cluster'])(
    'has room for the labels of %s',
    async (name) => {
      await save(name, 'run', `scenarios/${name}.yaml`, '--report', REPORT)
      expect(await badLabels((await open(name)).page)).toEqual([])
    },
  )

  /** Presses on the middle of an element, and moves as far. */
  async function drag(page: Page, element: Locator, pixels: number): Promise<void> {
    await element.scrollIntoViewIfNeeded()
    const box = await element.boundingBox()
    if (box === null) throw new Error('the element is not shown')
    const [x, y] = [box.x + box.width / 2, box.y + box.height / 2]
    await page.mouse.move(x, y)
    await page.mouse.down()
    await page.mouse.move(x + pixels, y, { steps: 4 })
    await page.mouse.up()
    await settled(page)
  }

  it.each([
    ['the pill in the picture', '.pill.lag'],
    ['the knob of the table', '.knob'],
    ['the word in the sentence', '.lag-word'],
  ])('shows the figures of the command line after a drag of %s', async (_, handle) => {
    const { page } = await open('playground')
    await drag(page, page.locator(handle), 60)
    const lag = await page.locator('.knob').innerText()
    expect(lag).not.toBe('1.5 s')
    await page.waitForURL(`**#lag=${Number.parseFloat(lag)}s`)
    expect(await shownFigures(page)).toEqual(await printedFigures(lag.replace(' ', '')))
  })

  it('changes the lag as far as the hand moves', async () => {
    const { page } = await open('playground')
    await drag(page, page.locator('.lag-word'), 60)
    expect(await page.locator('.knob').innerText()).toBe('2.5 s')
    for (const handle of ['.pill.lag', '.knob']) {
      const place = async (): Promise<number> => (await page.locator(handle).boundingBox())?.x ?? 0
      const before = await place()
      await drag(page, page.locator(handle), 60)
      expect(Math.abs((await place()) - before - 60)).toBeLessThan(STEP_PIXELS)
    }
  })

  it('shows the same in two browsers with the same link', async () => {
    const read = async (): Promise<readonly unknown[]> => {
      const { page } = await open('playground', '#lag=2.5s&with=retry&job=7&at=1.2s')
      // Until the comparison at this lag ends, the page counts its runs.
      await page.locator('.advice > summary').waitFor()
      return [
        await shownFigures(page),
        await page.locator('main').innerText(),
        await page.locator('.timeline').innerHTML(),
      ]
    }
    const [first, second] = [await read(), await read()]
    expect(first).toEqual(second)
    expect(first[0]).toEqual(await printedFigures('2.5s'))
  })

  it.each(REFERENCE_LAGS)('shows the reference figures at %s, as the command line does', async (lag) => {
    const { page } = await open('playground', `#lag=${lag}`)
    const at = REFERENCE_LAGS.indexOf(lag)
    const expected = Object.fromEntries(
      Object.entries(REFERENCE_FIGURES).map(([name, all]) => [
        name,
        all[at]?.split('/').map((cell) => (cell === '0' ? 'none of 100' : cell)),
      ]),
    )
    expect(await shownFigures(page)).toEqual(expected)
    expect(await printedFigures(lag)).toEqual(expected)
  })

  it('names the limits of compare, also for a screen reader', async () => {
    const { page } = await open('playground')
    for (const row of (await comparedRows('1.5s')).filter(({ failed }) => failed === 0))
      expect(
        await page.getByRole('row', { name: ANSWERS[row.mitigation as keyof typeof ANSWERS] }).ariaSnapshot(),
      ).toContain(row.holds_up_to_ms === null ? 'at any lag' : `up to ${formatLag(row.holds_up_to_ms)}`)
  })

  it('works by keyboard alone', async () => {
    const { page } = await open('playground')
    const focus = async (selector: string): Promise<void> => {
      for (let tabs = 0; tabs < 20; tabs += 1) {
        if (await page.locator(`${selector}:focus`).count()) return
        await page.keyboard.press('Tab')
      }
      throw new Error(`${selector} cannot be reached with Tab`)
    }
    await focus('.time-handle')
    await page.keyboard.press('ArrowRight')
    expect(await page.locator('.mark-note').textContent()).toMatch(
      /^Needs #\d+, n\d has #\d+: it arrives 1\.5 s later\.$/,
    )

    await focus('.knob')
    await page.keyboard.press('Shift+ArrowRight')
    await page.keyboard.press('ArrowLeft')
    expect(await page.locator('.knob').getAttribute('aria-valuetext')).toMatch(/^1\.9 s: \d+ of 100 jobs fail/)
    await focus('.comparison input')
    await page.keyboard.press('ArrowDown')
    await page.keyboard.press('ArrowDown')
    await settled(page)
    expect(await page.locator('h1').innerText()).toContain('1.9 s behind and clients retry 412 and 5xx')
    expect(await page.locator('p[aria-live]').innerText()).toBe(await page.locator('h1').innerText())

    const drawn = page.locator('.jobs svg')
    const before = await drawn.getAttribute('aria-valuetext')
    await page.keyboard.press(']')
    expect(await drawn.getAttribute('aria-valuetext')).not.toBe(before)
  })

  it('shows the seed and the fingerprint of the command line', async () => {
    const { page } = await open('playground', '#lag=2s&with=retry')
    const row = (await comparedRows('2s')).find(({ mitigation }) => mitigation === 'go')
    expect(row?.fingerprint).toMatch(/^[0-9a-f]{16}$/)
    await page.getByText(`seed 1, fingerprint ${row?.fingerprint}`).waitFor()
  })

  it('plays with Space, and stops', async () => {
    const { page } = await open('playground', '#with=retry', { reducedMotion: 'no-preference' })
    const time = page.locator('.pill.time')
    const before = await time.innerHTML()
    await page.keyboard.press('Space')
    await time.filter({ hasText: /[1-9]/ }).waitFor()
    await page.keyboard.press('Space')
    const stopped = await time.innerHTML()
    expect(stopped).not.toBe(before)
    await page.waitForTimeout(300)
    expect(await time.innerHTML()).toBe(stopped)
  })

  it('jumps from step to step for those who want no motion', async () => {
    const { page } = await open('playground', '#with=retry')
    const steps = await page.locator('.picture ol li').count()
    await page.evaluate(`{
      const pill = document.querySelector('.pill.time')
      window.times = new Set([pill.textContent])
      new MutationObserver(() => times.add(pill.textContent)).observe(pill, { subtree: true, characterData: true })
    }`)
    await page.keyboard.press('Space')
    await page.locator(`.time-handle[aria-valuenow="${steps}"]`).waitFor({ state: 'attached' })
    const shown = await page.evaluate<number>('times.size')
    expect(shown).toBeGreaterThan(1)
    expect(shown).toBeLessThanOrEqual(steps)
  })

  describe('with a scenario in the address', () => {
    const addressOf = async (text: string): Promise<string> => {
      const { out } = await command(['playground', OWN, '--out', REPORT], { files: { [OWN]: text } })
      return out.slice(out.indexOf('#')).trim()
    }

    it('shows what compare prints for the file', async () => {
      const { page, problems } = await open('playground', await addressOf(OWN_SCENARIO))
      await page.getByText(/^seed 7, fingerprint \w+$/).waitFor()
      expect(await page.locator('h1').innerText()).toMatch(/^When standbys are 500 ms behind .* of 100 jobs fail/)
      // The other answers come one after the other.
      await page.locator('.comparison tbody').getByText('…', { exact: true }).first().waitFor({ state: 'detached' })
      expect(await shownFigures(page)).toEqual(await compare('0.5s', [OWN]))
      await drag(page, page.locator('.lag-word'), 192)
      await page.locator('.estimate').first().waitFor({ state: 'detached' })
      expect(await shownFigures(page)).toEqual(await compare('3.7s', [OWN]))
      expect(await badLabels(page)).toEqual([])
      expect(await accessibilityProblems(page)).toEqual([])
      expect(problems).toEqual([])
    })

    it.each([
      ['20s', '20.0 s'],
      ['28ms', '28 ms'],
      ['raft', 'up to 100 ms'],
    ])('shows what compare prints at a lag of %s', async (lag, words) => {
      const { page } = await open('playground', await addressOf(OWN_SCENARIO.replace('500ms', lag)))
      await page.locator('h1').getByText(words).waitFor()
      await page.locator('.comparison tbody').getByText('…', { exact: true }).first().waitFor({ state: 'detached' })
      expect(await shownFigures(page)).toEqual(await compare(lag, [OWN]))
      expect(await badLabels(page)).toEqual([])
    })

    it('scales a random lag, and prints the command for it', async () => {
      const random = OWN_SCENARIO.replace('lag: 500ms', 'lag: { dist: uniform, min: 300ms, max: 700ms }')
      const { page } = await open('playground', await addressOf(random))
      const line = page.locator('figure:visible', { hasText: 'The same' }).locator('pre')
      await line.getByText('"min":"300ms"').waitFor()
      await page.locator('.knob').press('Shift+ArrowRight')
      await settled(page)
      await line.getByText('"min":"600ms","max":"1.4s"').waitFor()
      const [, lag = ''] = /--lag '(.*)'/.exec(await line.innerText()) ?? []
      const row = (await comparedRows(lag, [OWN])).find(({ mitigation }) => mitigation === 'none')
      await page.getByText(`fingerprint ${row?.fingerprint}`).waitFor()
    })

    it.each([
      ['a damaged one', 'eJyNVV1v5DYM', 'The scenario in the address is damaged'],
      ['no YAML', deflateSync('a: [1').toString('base64url'), 'scenario:1:'],
      ['no clients', deflateSync('question: q\nsteps: [{ wait: 1s }]').toString('base64url'), 'no `clients`'],
      ['a text that is too long', deflateSync(Buffer.alloc(10_000_000)).toString('base64url'), 'more than 100 KB'],
    ])('says what is wrong with %s, and offers the usual job', async (_, scenario, message) => {
      const { page, problems } = await open('playground', `#scenario=${scenario}`)
      await page.getByRole('alert').getByText(message).waitFor()
      await page.getByRole('link', { name: 'Show the built-in jobs' }).click()
      await page.locator('.comparison').waitFor()
      await settled(page)
      expect(await shownFigures(page)).toEqual(await printedFigures('1.5s'))
      expect(await badLabels(page)).toEqual([])
      expect(problems).toEqual([])
    })
  })

  it('runs the lag once on the first visit, but not for those who want no motion', async () => {
    const { page } = await open('playground', '', { reducedMotion: 'no-preference' })
    await page.getByRole('slider', { name: 'Lag of the standbys' }).and(page.getByText('1.5 s')).waitFor()
    expect(await page.evaluate('localStorage.getItem("visited")')).toBe('yes')
    const calm = await open('playground')
    expect(await calm.page.evaluate('localStorage.getItem("visited")')).toBeNull()
    expect(await calm.page.locator('.knob').innerText()).toBe('1.5 s')
  })

  describe('with a comparison', () => {
    /** Each row has the figures that the command below the table prints. */
    async function expectRowsAsPrinted(page: Page): Promise<void> {
      const line = (
        await page.locator('figure:visible', { hasText: 'The same' }).locator('pre').innerText()
      ).replaceAll("'", '')
      const { out } = await command([...line.split(' ').slice(2), '--json'])
      for (const row of (JSON.parse(out) as ComparisonJson).rows) {
        const shown = page.locator('.group tr').filter({ has: page.getByText(row.mitigation, { exact: true }) })
        const cells = (await shown.locator('td:not(.axis, .small-picture)').allInnerTexts()).map((text) => text.trim())
        const shares = [row.failed_share, row.old_value_share].map((share) =>
          share === 0 ? `none of ${row.jobs}` : formatSpacedShare(share),
        )
        expect(cells.toSpliced(2, 1), row.mitigation).toEqual([...shares, formatSpacedShare(row.active_busy)])
      }
    }

    it.each(['10s', 'raft', '300ms..3s'])('drags a lag of %s, and goes back to its recommendation', async (lag) => {
      await save(lag, 'compare', '--lag', lag, '--runs', '1', '--only', 'none,go', '--report', REPORT)
      const { page, problems } = await open(lag)
      const before = await page.locator('h2.sentence').innerText()
      await drag(page, page.locator('.knob'), 40)
      expect(await page.locator('.group .chosen').count()).toBe(0)
      await expectRowsAsPrinted(page)
      await page.getByRole('button', { name: 'Back to the compared lag' }).click()
      await page.locator('.group .chosen').waitFor()
      expect(await page.locator('h2.sentence').innerText()).toBe(before)
      expect(problems).toEqual([])
    })

    it('marks figures that are not simulated yet', async () => {
      const { page } = await open('comparison')
      await page.addInitScript('delete window.Worker')
      await page.reload()
      await page.locator('.knob').press('End')
      const row = page.getByRole('row', { name: /^proxy-retry.*~none of 100/ })
      await row.waitFor()
      expect(await page.locator('h2.sentence').innerText()).toMatch(/behind, probably every job worked under \w+ of/)
      expect(await page.locator('.estimate').count()).toBe(await row.locator('.estimate').count())
      expect(await badLabels(page)).toEqual([])
    })

    it('shows the figures of the command line at the lag of a link', async () => {
      const { page, problems } = await open('comparison', '#lag=3.5s')
      await expectRowsAsPrinted(page)
      expect(await badLabels(page)).toEqual([])
      expect(problems).toEqual([])
    })
  })

  describe('with the run of a row', () => {
    /** The sentence names as many failed jobs as the command below it prints. */
    async function expectAsPrinted(page: Page, mitigation: string, flags: string): Promise<void> {
      const line = await page.locator('figure:visible', { hasText: 'The same' }).locator('pre').innerText()
      expect(line).toContain(flags)
      const { out } = await command([...line.split(' ').slice(2), '--json'])
      const row = (JSON.parse(out) as ComparisonJson).rows.find((one) => one.mitigation === mitigation)
      expect(await page.locator('.top h1').innerText()).toContain(` ${row?.failed} of ${row?.jobs} jobs failed`)
    }

    it('opens a point of a sweep at its first 412, steps through time, and returns to the row', async () => {
      const { page, problems } = await open('sweep')
      const row = page.getByRole('row', { name: /^none/ })
      await row.getByRole('combobox').selectOption('1.4s')
      await row.getByRole('button').press('Enter')
      await expectAsPrinted(page, 'none', '--lag 1.4s')
      const response = page.locator('.exchange pre').last()
      expect(await response.innerText()).toMatch(/^412 /)
      expect(await badLabels(page)).toEqual([])
      expect(await accessibilityProblems(page)).toEqual([])
      await page.locator('.time-handle').press('Home')
      await response.filter({ hasText: /^200 / }).waitFor()
      await page.getByRole('button', { name: 'Back to all mitigations' }).click()
      await row.locator('button:focus').waitFor()
      expect(problems).toEqual([])
    })

    it('runs it again with another lag and another mitigation, also from a link', async () => {
      const { page } = await open('sweep')
      await page.getByRole('img', { name: 'Failed jobs and stale reads with batch' }).click()
      await page.getByText('Standbys were 2.0 s behind. None of 100 jobs failed').waitFor()
      await drag(page, page.locator('.lag-word'), 30)
      expect(await page.locator('.top h1').innerText()).toContain('None of 100 jobs failed, but 60 read a stale value.')
      await page.getByRole('button', { name: 'Sticky routing' }).click()
      await page.waitForURL('**#run=batch&point=2000&lag=2.5s&with=sticky')
      const linked = await open('sweep', new URL(page.url()).hash)
      for (const one of [page, linked.page]) await one.getByText('2.5 s behind. 66 of 100 jobs failed.').waitFor()
      await page.goBack()
      await page.locator('.group').waitFor()
    })

    it('opens a point on other axes than the lag', async () => {
      await save(
        'axes',
        'sweep',
        '--over',
        'standbys=1,3',
        '--over',
        'rate=4/s,8/s',
        '--only',
        'none',
        '--report',
        REPORT,
      )
      const { page } = await open('axes', '#run=none&point=7')
      const row = page.getByRole('row', { name: /4 jobs a second/ })
      await row.getByRole('combobox').selectOption('3')
      await row.getByRole('button').click()
      await expectAsPrinted(page, 'none', '--standbys 3 --rate 4/s')
    })

    it('opens a point at the rate of each client', async () => {
      const second = OWN_SCENARIO.slice(OWN_SCENARIO.indexOf('  - name')).replace('reader', 'other')
      const argv = ['sweep', OWN, '--over', 'rate=5/s,10/s', '--only', 'none', '--report', REPORT]
      const { files } = await command(argv, { files: { [OWN]: OWN_SCENARIO + second } })
      writeFileSync(join(folder, 'rates.html'), files.get(REPORT) ?? '')
      const { page } = await open('rates', '#run=the file as it is&point=5')
      expect(await page.locator('.jobs').innerText()).toContain('30 jobs')
    })

    it('opens a row of a comparison at its lag, and continues to compare afterwards', async () => {
      const { page, problems } = await open('comparison', '#lag=4s')
      await page.getByRole('button', { name: 'Show the run with go' }).click()
      await expectAsPrinted(page, 'go', '--lag 4s')
      await page.waitForURL('**#run=go&point=4000')
      await page.reload()
      await page.getByRole('button', { name: 'Back to all mitigations' }).click()
      await page.locator('.knob').press('ArrowRight')
      await page.waitForURL('**#lag=4.1s')
      await settled(page)
      expect(problems).toEqual([])
    })
  })

  it('runs a scenario again in its report, with another lag and with each answer', async () => {
    const { page } = await open('workload')
    const result = page.locator('.what-if tr')
    await result.filter({ hasText: /^Retry 412 and 5xx like the Go client/, hasNotText: 'calculating' }).waitFor()
    expect(await result.filter({ hasText: 'As it ran' }).innerText()).toContain('failed after')
    expect(await result.filter({ hasText: /^Forward new tokens/ }).innerText()).toContain('new-token-forwarding')
    expect(await result.filter({ hasText: 'Do nothing' }).count()).toBe(0)
    expect(await result.filter({ hasText: /^Retry 412 and 5xx like the Go client/ }).innerText()).toContain('done in')

    const failed = page.locator('.jobs .job.bad')
    const before = await failed.count()
    await page.getByRole('slider', { name: 'Lag of the standbys' }).press('Home')
    await settled(page)
    expect(await failed.count()).toBeLessThan(before)
    await page.getByText('The original run on your machine').waitFor()
    // The other answers are those at this lag, too.
    await result.filter({ hasText: 'Do nothing' }).getByText('done in').waitFor()
    await page.getByRole('button', { name: 'Forward new tokens' }).click()
    await page.locator('.timeline .zone.fwd').first().waitFor()
  })

  it('runs a scenario with the lag of Raft again at a constant one', async () => {
    const { files } = await command(['run', OWN, '--set', 'lag=raft', '--report', REPORT], {
      files: { [OWN]: OWN_SCENARIO },
    })
    writeFileSync(join(folder, 'raft-run.html'), files.get(REPORT) ?? '')
    const { page } = await open('raft-run')
    expect(await page.locator('.sentence').innerText()).toContain('Standbys were up to 100 ms behind.')
    await drag(page, page.locator('.lag-word'), 138)
    const row = (await comparedRows('3s', [OWN, '--set', 'duration=3s'])).find(
      ({ mitigation }) => mitigation === 'none',
    )
    expect(await page.locator('.sentence').innerText()).toBe(
      `Standbys were 3.0 s behind. ${row?.failed} of 30 jobs failed.`,
    )
  })

  it('names a fault as the cause of a run, and runs it again for as long as it is dragged', async () => {
    const argv = ['run', OWN, '--report', REPORT]
    const { files } = await command(argv, { files: { [OWN]: STALL_SCENARIO } })
    writeFileSync(join(folder, 'stall.html'), files.get(REPORT) ?? '')
    const { page, problems } = await open('stall')
    const sentence = page.locator('.sentence')
    expect(await sentence.innerText()).toMatch(/^n2 stood still for 3\.0 s\. \d+ of 40 jobs failed\.$/)
    expect(await badLabels(page)).toEqual([])
    expect(await accessibilityProblems(page)).toEqual([])

    await drag(page, page.locator('.lag-word'), -90)
    await sentence.getByText('All 40 jobs succeeded.').waitFor()
    expect(await sentence.innerText()).toContain('n2 stood still for 1.5 s.')
    await page.getByRole('button', { name: 'As it ran' }).click()
    await sentence.getByText('jobs failed').waitFor()
    await drag(page, page.locator('.lag-word'), -90)
    await page.waitForURL('**#stall=1.5s')
    const linked = await open('stall', '#stall=2s&job=3')
    await linked.page.locator('.sentence').getByText('n2 stood still for 2.0 s. All 40 jobs succeeded.').waitFor()
    expect(await linked.page.locator('.jobs svg').getAttribute('aria-valuetext')).toMatch(/^Job 4 /)

    // A lag that is a distribution has a handle, too: for its median.
    const lag = page.getByRole('slider', { name: 'Lag of the standbys' })
    expect(await lag.getAttribute('aria-valuetext')).toBe('200 ms')
    for (let times = 0; times < 30; times += 1) await lag.press('ArrowRight')
    await sentence.getByText('jobs failed').waitFor()
    expect(problems).toEqual([])
  })

  it('opens at a violated invariant, and jumps back to it from another job and another lag', async () => {
    writeFileSync(join(folder, OWN), OWN_SCENARIO)
    // A mutant replaces a function for its whole process.
    const { code, out } = startIn(folder)('run', OWN, '--mutant', 'no-token-index-check', '--report', 'mutant.html')
    expect(code).toBe(1)
    const { page, problems } = await open('mutant')
    const [, node = 'no node'] = /(n\d)\s+rejected\s+token/.exec(out) ?? []
    expect(await page.locator('.requests .chosen').innerText()).toMatch(new RegExp(`${node}\\s+403`))
    const read = (): Promise<readonly string[]> =>
      page.locator('.sentence, .pill.time, .timeline .head, .requests .chosen').allTextContents()
    const atViolation = await read()
    await page.locator('[data-job="30"]').click()
    await page.getByRole('slider', { name: 'Lag of the standbys' }).press('End')
    await settled(page)
    expect(await read()).not.toEqual(atViolation)
    await page.getByRole('button', { name: 'valid-token-never-rejected violated' }).click()
    expect(await read()).toEqual(atViolation)
    expect(await badLabels(page)).toEqual([])
    expect(await accessibilityProblems(page)).toEqual([])
    expect(problems).toEqual([])
  })

  it('needs no color to tell a forwarded request from another, or a failed job from a stale value', async () => {
    const { page } = await open('playground', '#with=token')
    const shapeOf = (kind: string): Promise<string> => page.locator(`.timeline .mark.${kind}`).first().innerHTML()
    expect(await shapeOf('fwd')).not.toBe(await shapeOf('ok'))
    expect(await page.locator('.legend > :has(.job.bad)').innerText()).toContain('failed')
    expect(await page.locator('.legend > :has(.job.old)').innerText()).toContain('stale value')
  })

  it('redraws little when the time cursor moves, also in a run with thousands of requests', async () => {
    const { page } = await open('workload')
    await page.locator('.what-if').getByText('calculating').first().waitFor({ state: 'detached' })
    await page.evaluate(`{
      window.drawn = new Set()
      new MutationObserver((changes) => changes.forEach(({ target }) => drawn.add(target)))
        .observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true })
    }`)
    await drag(page, page.locator('.pill.time'), 200)
    expect(await page.evaluate('drawn.size')).toBeLessThan(DRAWN_MAX)
  })

  it('shows requests and responses as text, without a token', async () => {
    const { page } = await open('workload')
    const [request, response] = [page.locator('.exchange pre').first(), page.locator('.exchange pre').last()]
    expect(await request.innerText()).toMatch(/^GET \/v1\/secret\/data\/app\nX-Vault-Token: hvs\.CAES… {2}entry #\d+$/m)
    expect(await response.innerText()).toBe('412 Precondition Failed\n{"errors":["required index state not present"]}')
    await page.locator('.requests tr').first().click()
    expect(await request.innerText()).toMatch(/^POST \/v1\/auth\/userpass\/login\/job\n/)
    expect(await response.innerText()).toContain('"client_token":"hvs.CAES…"')
    expect(await page.content()).not.toMatch(/hvs\.\w{10}/)
  })

  it('says what is missing without scripts', async () => {
    const { page } = await open('playground', '', { javaScriptEnabled: false })
    expect(await page.locator('main').innerText()).toContain('Without scripts the lag stays at 1.5 s.')
    expect(await shownFigures(page)).toEqual(await printedFigures('1.5s'))
  })
})
