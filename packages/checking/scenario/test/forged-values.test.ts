import { readFileSync } from 'node:fs'
import { decodeIndexState, isIndexStateError, tokenKind, walIndex, type IndexState } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { simulateText } from './simulate-text.ts'
import { goodScenario } from './read-valid-file.ts'

const file = new URL('../../../../scenarios/17-forged-index-and-token.yaml', import.meta.url)
const text = readFileSync(file, 'utf8')
const { values } = goodScenario(text)

const stateIn = (value: string | undefined): IndexState => {
  const state = decodeIndexState(value ?? '')
  if (isIndexStateError(state)) throw new Error(state.error)
  return state
}

test('the values in the scenario of forged headers and tokens are forged as its notes say', () => {
  const { run, runs, history } = simulateText(text)
  expect(run.steps.flatMap(({ failures }) => failures)).toEqual([])
  const cluster = runs[0]?.cluster
  expect(stateIn(values['bad_mac'])).toMatchObject({ clusterId: cluster, localIndex: 1, replicatedIndex: 0 })
  expect(stateIn(values['foreign']).clusterId).not.toBe(cluster)
  expect(isIndexStateError(decodeIndexState(values['nonsense'] ?? ''))).toBe(true)

  const token = tokenKind(values['tampered'] ?? '')
  if (token.kind !== 'consistent') throw new Error(`the tampered token is ${token.kind}`)
  const head = history.findLast((record) => record.kind === 'entry')?.index ?? walIndex(0)
  expect(token.token.localIndex).toBeGreaterThan(head)
  expect(values['tampered']?.startsWith(values['truncated'] ?? '-')).toBe(true)
})
