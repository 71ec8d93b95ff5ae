/** A page is one file, so its size is the time until somebody sees it. */

import { renderPage } from '@fourtwelve/page'
import { readTemplate } from '@fourtwelve/page/templates'
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { PlaygroundData } from '../dist/playground/store.js'

const read = (name: string): string => readFileSync(new URL(`../${name}`, import.meta.url), 'utf8')

test('the playground has at most 500 KB, and 60 KB before its first picture', () => {
  const html = renderPage(readTemplate('template'), JSON.parse(read('playground.json')) as PlaygroundData)
  expect(gzipSync(html).length).toBeLessThan(500_000)
  expect(gzipSync(html.slice(0, html.indexOf('<script'))).length).toBeLessThan(60_000)
})
