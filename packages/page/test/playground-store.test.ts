/** What the playground asks of the simulator, whose results come late. */

import { NO_JOBS } from '@fourtwelve/comparison'
import type { PlaygroundData } from '@fourtwelve/page'
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { openWorkload } from '../dist/playground/own-workload.js'
import { keepSimulating } from '../dist/playground/simulation.js'
import { SNIPPETS } from '../dist/playground/snippets.js'
import { createPlayground } from '../dist/playground/store.js'
import type { SimulatorClient } from '../dist/simulator/client.js'

const DATA = JSON.parse(readFileSync(new URL('../playground.json', import.meta.url), 'utf8')) as PlaygroundData

it('marks figures as an estimate while a scenario has no result', () => {
  const state = createPlayground(DATA)
  expect(state.isEstimate.value).toBe(false)
  state.own.value = openWorkload('a: file')
  expect(state.isEstimate.value).toBe(true)
})

it('draws a lag that was left before its result came, and chosen again', () => {
  const results: (() => void)[] = []
  const run: SimulatorClient['run'] = (_, done) => {
    const { recording, identity } = DATA
    const zones = { token: 'bad', write: 'old' } as const
    const lag = { default: { kind: 'raft' }, links: [] } as const
    results.push(() => done({ recording, totals: NO_JOBS, identity, zones, lag }))
  }
  const finish = (): void => results.splice(0).forEach((result) => result())
  const state = createPlayground(DATA)
  keepSimulating(state, { run, runLater: run })
  finish()
  state.setLag(2000)
  state.setLag(1500)
  finish()
  expect(state.isStale.value).toBe(false)
  state.setLag(2000)
  expect(state.isStale.value).toBe(true)
  finish()
  expect(state.isStale.value).toBe(false)
})

it('shows the lines that compare prints', () => {
  expect(DATA.snippets, 'playground.json is stale: node packages/page/playground-data.js').toEqual(SNIPPETS)
})
