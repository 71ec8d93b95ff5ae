/** The figures that the playground starts with are computed when they change, not when the page is built. */

import { computePlayground } from '@fourtwelve/page'
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const FILE = new URL('../playground.json', import.meta.url)

it('the figures, the limits and the first picture of the playground are those of the simulator', async () => {
  expect(
    JSON.parse(readFileSync(FILE, 'utf8')),
    'playground.json is stale. Renew it, which takes a minute: node packages/reporting/page/playground-data.js',
  ).toEqual(await computePlayground(() => undefined))
})
