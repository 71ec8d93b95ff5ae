/** The console of `serve` in a real browser: a person holds a standby, sees 412s, and kills a node. */

import { startCluster, type TestCluster } from 'fourtwelve'
import { execFile } from 'node:child_process'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { leaveToLong } from '../../kit/long-tests.ts'
import { send } from '../../kit/requests.ts'
import { accessibilityProblems, badLabels, hasBrowser, launch, openPage } from './browser.ts'

const COMMAND = fileURLToPath(new URL('../../../node_modules/.bin/fourtwelve', import.meta.url))

describe.skipIf(!hasBrowser())('the console in a browser', () => {
  let browser: Browser
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await startCluster({ standbys: 2, lag: '20ms', config: { election_timeout: '1s' } })
    browser = await launch()
  })
  afterAll(async () => {
    await browser.close()
    await cluster.stop()
  })

  const press = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click()
  const see = (page: Page, text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor()

  test('shows requests while they happen, and controls the cluster', async () => {
    const { page, problems } = await openPage(browser, cluster.controlAddress)
    await see(page, 'No request has arrived yet.')

    await press(page, 'Hold n2')
    await page.getByRole('button', { name: 'Release n2' }).waitFor()
    const { auth } = await send(cluster.address('n0'), 'auth/token/create', {
      token: cluster.token,
      body: { policies: ['default'] },
    })
    expect((await send(cluster.address('n2'), 'auth/token/lookup-self', { token: auth.client_token })).status).toBe(412)
    await see(page, /^n2 is \d+ entr(y|ies) behind/)
    await page.getByRole('row', { name: /GET auth\/token\/lookup-self n2 412/ }).waitFor()
    await page.locator('.timeline .mark.bad').first().waitFor()

    await press(page, 'Release n2')
    await see(page, 'All standbys keep up')
    expect((await send(cluster.address('n2'), 'auth/token/lookup-self', { token: auth.client_token })).status).toBe(200)

    await press(page, 'Kill n1')
    await see(page, 'is not running')
    await press(page, 'Restart n1')
    await see(page, 'All standbys keep up')

    await page.getByRole('slider', { name: 'Lag of n1' }).press('End')
    await see(page, '6.0 s behind')
    await page.getByLabel('Other faults').selectOption('slow-disk')
    await press(page, 'Inject')
    await press(page, 'End slow-disk n2 by 20ms')
    await page.getByRole('list', { name: 'Active faults' }).waitFor({ state: 'detached' })
    expect(problems).toEqual([])
  })

  test.each(['light', 'dark'] as const)(
    'is accessible, and no label is covered or cut off: %s',
    async (colorScheme) => {
      const { page, problems } = await openPage(browser, cluster.controlAddress, { colorScheme })
      await see(page, /^(has #\d+|up to date)/)
      expect(await badLabels(page)).toEqual([])
      expect(await accessibilityProblems(page)).toEqual([])
      expect(problems).toEqual([])
    },
  )

  test.each([1366, 390])('shows VAULT_ADDR, and keeps its buttons inside their table at %i pixels', async (width) => {
    const { page } = await openPage(browser, cluster.controlAddress)
    await page.setViewportSize({ width, height: 900 })
    await see(page, `export VAULT_ADDR=${cluster.url}`)
    const table = await page.locator('.nodes').boundingBox()
    const button = await page.getByRole('button', { name: 'Kill n0' }).boundingBox()
    expect(button.x + button.width).toBeLessThanOrEqual(table.x + table.width + 1)
  })

  leaveToLong(() =>
    test('saves a history that opens as a report', async () => {
      // A report opens at its first problem, which on the shared cluster is that of another test.
      const own = await startCluster({ standbys: 1 })
      onTestFinished(() => own.stop())
      await send(own.address('n0'), 'secret/data/saved', { token: own.token })
      const { page } = await openPage(browser, own.controlAddress)
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('link', { name: 'Save history' }).click(),
      ])
      // The browser removes this directory when it closes.
      const history = await download.path()
      await promisify(execFile)(COMMAND, ['check', history, '--report', `${history}.html`])
      const report = await openPage(browser, pathToFileURL(`${history}.html`).href)
      expect(await report.page.locator('.requests').innerText()).toContain('GET secret/data/saved')
      expect(await badLabels(report.page)).toEqual([])
      expect(await accessibilityProblems(report.page)).toEqual([])
      expect(report.problems).toEqual([])
    }),
  )

  test('says that the connection is lost', async () => {
    const other = await startCluster({ standbys: 1 })
    const { page } = await openPage(browser, other.controlAddress)
    await see(page, 'now')
    await other.stop()
    await see(page, 'reconnecting')
    await see(page, /lost \d+ s ago/)
  })
})
