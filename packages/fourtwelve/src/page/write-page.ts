/** Writes a page as one HTML file that works offline. */

import { renderPage, type PageData, type PlaygroundData } from '@fourtwelve/page'
import { readTemplate } from '@fourtwelve/page/templates'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Io, TextSink } from '../terminal/io.ts'

export const pageText = (data: PageData): string =>
  renderPage(readTemplate(data.view === 'console' || data.view === 'grade' ? data.view : 'template'), data)

const PLAYGROUND = fileURLToPath(import.meta.resolve('@fourtwelve/page/playground'))

export const readPlayground = (): PlaygroundData => JSON.parse(readFileSync(PLAYGROUND, 'utf8')) as PlaygroundData

/**
 * Opens the report's file before a long run, so that an invalid path throws UserError early. Closing the file prints
 * its path.
 */
export function openReport(path: string | undefined, io: Io): TextSink | null {
  if (path === undefined) return null
  const file = io.createFile(path, 'replace')
  return {
    write: (part) => file.write(part),
    close() {
      file.close()
      io.stderr.write(`Wrote ${path}: open it in a browser\n`)
    },
    discard: () => file.discard(),
  }
}

export function writeReport(file: TextSink | null, data: () => PageData): void {
  if (file === null) return
  file.write(pageText(data()))
  file.close()
}
