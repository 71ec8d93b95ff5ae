/** Writes a page of each kind to disk, and opens them in a browser. */

import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, inject } from 'vitest'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'
import { installOnce } from '../../kit/installing.ts'
import { launch, openPage, type WatchedPage } from './browser.ts'

export const REPORT = 'report.html'

/** The test files of a run share the pages of these commands. */
const VIEWS = {
  playground: ['playground', '--out', REPORT],
  steps: ['run', 'scenarios/01-fresh-token-on-lagging-standby.yaml', '--report', REPORT],
  workload: ['run', 'scenarios/30-rolling-restart-under-load.yaml', '--report', REPORT],
  comparison: ['compare', '--runs', '1', '--only', 'none,go,sticky,proxy-retry', '--report', REPORT],
  sweep: ['sweep', '--over', 'lag=1s..3s', '--only', 'none,batch', '--report', REPORT],
}

async function report(...argv: readonly string[]): Promise<string> {
  const scenarios = argv.filter((path) => path.endsWith('.yaml'))
  const files = Object.fromEntries(
    scenarios.map((path) => [path, readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')]),
  )
  const ended = await command(argv, { files })
  expect(ended.code, ended.err).toBe(0)
  return ended.files.get(REPORT) ?? ''
}

/** The simulator has answered, and the picture is that of the state. */
export const settled = (page: Page): Promise<void> => page.locator('.stale').first().waitFor({ state: 'detached' })

export function saveViews() {
  let browser: Browser
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-page-'))
  const save = async (view: string, ...argv: readonly string[]): Promise<void> =>
    writeFileSync(join(folder, `${view}.html`), await report(...argv))
  beforeAll(async () => {
    browser = await launch()
    for (const [view, argv] of Object.entries(VIEWS)) {
      const shared = join(inject('runFolder'), `${view}.html`)
      await installOnce(shared, async () => writeFileSync(shared, await report(...argv)))
      copyFileSync(shared, join(folder, `${view}.html`))
    }
  })
  afterAll(async () => {
    await browser.close()
    rmSync(folder, { recursive: true })
  })

  /** Opens a view from disk, with a state in its address. */
  async function open(view: string, state: string = '', options: BrowserContextOptions = {}): Promise<WatchedPage> {
    const { href } = pathToFileURL(join(folder, `${view}.html`))
    const opened = await openPage(browser, href + state, { reducedMotion: 'reduce', ...options })
    await settled(opened.page)
    return opened
  }

  const openAddress = (address: string, options: BrowserContextOptions): Promise<WatchedPage> =>
    openPage(browser, address, options)

  return { folder, save, open, openAddress }
}
