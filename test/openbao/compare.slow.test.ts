/**
 * Random requests get the same answers from a real OpenBao and from fourtwelve, except for the listed differences.
 * docs/testing.md#comparison-with-openbao explains the variables and the output.
 */

import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { runs } from '../random-runs.ts'
import { shouldSkip } from '../skip.ts'
import { AREAS } from './areas/all-areas.ts'
import { play, type Servers } from './play.ts'
import { comparisonText, playedText } from './report.ts'
import { search } from './search.ts'
import { parseSequence } from './sequence.ts'
import { startFourtwelve, startOpenBao, whyNot } from './server.ts'

const { OPENBAO_AREA, OPENBAO_REQUESTS, OPENBAO_SECONDS, OPENBAO_SEED, OPENBAO_SEQUENCE } = process.env

const REQUESTS = runs(4_000, 20_000)
const seed = Number(OPENBAO_SEED ?? 1)
const requests = Number(OPENBAO_REQUESTS ?? (OPENBAO_SECONDS === undefined ? REQUESTS : Infinity))
const seconds = Number(OPENBAO_SECONDS ?? Infinity)
const areas = AREAS.filter(({ name }) => OPENBAO_AREA === undefined || OPENBAO_AREA.split(',').includes(name))

describe.skipIf(shouldSkip(whyNot()))('compared with OpenBao', { timeout: 3_600_000 }, () => {
  let servers: Servers
  beforeAll(async () => {
    const [openbao, ours] = await Promise.all([startOpenBao(), startFourtwelve()])
    servers = { openbao, ours }
  })
  afterAll(() => Promise.all([servers.openbao.stop(), servers.ours.stop()]))

  if (OPENBAO_SEQUENCE !== undefined)
    test('a given sequence gets the same answers', async () => {
      const played = await play(servers, parseSequence(readFileSync(OPENBAO_SEQUENCE ?? '', 'utf8')))
      console.info(playedText(played))
      expect(played.filter(({ differences }) => differences.length > 0).length).toBe(0)
    })
  else
    test('random requests get the same answers', async () => {
      expect(areas, `OPENBAO_AREA is one of ${AREAS.map(({ name }) => name).join(', ')}`).not.toEqual([])
      const found = await search(servers, { areas, seed, requests, seconds })
      const area = OPENBAO_AREA === undefined ? '' : `OPENBAO_AREA=${OPENBAO_AREA} `
      const text = comparisonText(
        found,
        `${area}OPENBAO_SEED=${seed} OPENBAO_REQUESTS=${found.requests} npx vitest run test/openbao/compare`,
      )
      console.info(text)
      expect(found.succeeded / found.requests, 'both succeed').toBeGreaterThan(0.5)
      expect([...found.kinds.keys()], 'differences that no row of own-differences/ lists').toEqual([])
    })
})
