/** Writes a page as one HTML file that works offline. */

import { renderPage, type PageData, type PlaygroundData } from '@fourtwelve/page'
import { readTemplate } from '@fourtwelve/page/templates'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Io } from '../terminal/io.ts'

export const pageText = (data: PageData): string =>
  renderPage(readTemplate(data.view === 'console' || data.view === 'grade' ? data.view : 'template'), data)

const PLAYGROUND = fileURLToPath(import.meta.resolve('@fourtwelve/page/playground'))

export const readPlayground = (): PlaygroundData => JSON.parse(readFileSync(PLAYGROUND, 'utf8')) as PlaygroundData

/** Writes the page of `--report`, if that flag has named a file, and prints its path. */
export function writeReport(path: string | undefined, io: Io, data: () => PageData): void {
  if (path !== undefined && io.results.write(path, pageText(data())) === null)
    io.stderr.write(`Wrote ${path}: open it in a browser\n`)
}
