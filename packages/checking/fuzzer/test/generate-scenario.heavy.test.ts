/** What is drawn: always a scenario, always the same of one seed, and over many seeds everything that there is. */

import {
  clustersOf,
  generateScenario,
  readScenarioFile,
  stepsOf,
  tryScenarioFile,
  writeScenarioFile,
  type Draft,
} from '@fourtwelve/fuzzer'
import { CLIENT_PRESETS } from '@fourtwelve/client'
import { FAULT_NAMES, faultSpec } from '@fourtwelve/runtime-contract'
import { SWITCHES } from '@fourtwelve/protocol'
import { parseScenario } from '@fourtwelve/scenario'
import { createRandomStreams } from '@fourtwelve/simulation'
import { createHash } from 'node:crypto'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { runs } from '../../../../test/kit/random-runs.ts'

const drawn = (seed: number, kind: 'script' | 'load' | null = null): Draft =>
  generateScenario((name) => createRandomStreams(seed).stream(name), seed, kind)

const seeds = fc.nat(2 ** 40)
const MANY: readonly Draft[] = Array.from({ length: 400 }, (_, seed) => drawn(seed))

describe('a drawn scenario', () => {
  it('can be read, whatever the seed', () => {
    fc.assert(
      fc.property(seeds, (seed) => {
        expect(typeof tryScenarioFile(drawn(seed).file)).toBe('object')
      }),
    )
  })

  it('is the same each time that its seed is drawn', () => {
    fc.assert(
      fc.property(seeds, (seed) => {
        expect(drawn(seed)).toEqual(drawn(seed))
      }),
      { numRuns: runs(50) },
    )
  })

  // Saved seeds are run again only if the format has changed, so raise SEED_RANGE_VERSION when you update this.
  it('is the same on every machine', () => {
    const drafts = (['vault', 'openbao'] as const).flatMap((dialect) =>
      Array.from({ length: 400 }, (_, seed) =>
        generateScenario((name) => createRandomStreams(seed).stream(name), seed, null, dialect),
      ),
    )
    expect(createHash('sha256').update(JSON.stringify(drafts)).digest('hex').slice(0, 16)).toMatchInlineSnapshot(
      `"1f2dba60c0887337"`,
    )
  })

  it('is another for another seed', () => {
    expect(new Set(MANY.map((draft) => JSON.stringify({ ...draft.file, seed: 0, question: '' }))).size).toBe(
      MANY.length,
    )
  })

  it('has the same cluster as a script and as a load', () => {
    for (let seed = 0; seed < 20; seed += 1) {
      expect(drawn(seed, 'script').file.server).toEqual(drawn(seed, 'load').file.server)
      expect(drawn(seed, 'script').file.clients).toBeUndefined()
      expect(drawn(seed, 'load').file.steps).toBeUndefined()
    }
  })

  it('writes to a file that reads back as what ran', () => {
    for (const { file } of MANY.slice(0, 60)) {
      const text = writeScenarioFile(file, ['a comment'])
      expect(text).toMatch(/^# a comment\n/)
      const read = parseScenario(text, { file: 'drawn.yaml' })
      if ('problems' in read) throw new Error(JSON.stringify(read.problems))
      const ran = readScenarioFile(file)
      // Places of `given` are those of the text.
      expect({ ...read.scenario, given: null }).toEqual({ ...ran, given: null })
    }
  })
})

const isOnLink = (step: object): boolean => JSON.stringify(step).includes('"east->west"')

describe('over many seeds', () => {
  const all = JSON.stringify(MANY)

  it.each(Object.keys(SWITCHES).filter((name) => name !== 'failover'))(
    'the switch %s is turned in some and left in most',
    (name) => {
      const turned = MANY.filter(({ file }) => JSON.stringify(file.server ?? {}).includes(`"${name}":`)).length
      expect(turned).toBeGreaterThan(0)
      expect(turned).toBeLessThan(MANY.length / 2)
    },
  )

  const presets = Object.keys(CLIENT_PRESETS)
  const ofOpenBao = JSON.stringify(
    Array.from({ length: 100 }, (_, seed) =>
      generateScenario((name) => createRandomStreams(seed).stream(name), seed, null, 'openbao'),
    ),
  )
  it.each(presets)('some client behaves as %s', (mitigation) => {
    expect(mitigation.startsWith('bao-') ? ofOpenBao : all).toMatch(new RegExp(`"mitigation":"${mitigation}"`))
  })

  const endings = FAULT_NAMES.map((name) => faultSpec(name).endedBy).filter((name, at) => name !== FAULT_NAMES[at])
  it.each(FAULT_NAMES.filter((name) => !endings.includes(name)))('some script has %s', (name) => {
    const key = name.replaceAll('-', '_')
    expect(MANY.some(({ file }) => stepsOf(file).some((step) => key in step))).toBe(true)
  })

  it.each([1, 2, 3, 4, 5])('some cluster has %s standbys', (standbys) => {
    expect(MANY.some(({ file }) => clustersOf(file)[0].standbys === standbys)).toBe(true)
  })

  it('about a seventh has two clusters, with faults on the link between them', () => {
    const two = MANY.filter(({ file }) => clustersOf(file).length === 2)
    expect(two.length).toBeGreaterThan(MANY.length / 14)
    expect(two.length).toBeLessThan(MANY.length / 4)
    for (const fault of ['cut', 'hold', 'spike', 'lag'])
      expect(two.some(({ file }) => stepsOf(file).some((step) => fault in step && isOnLink(step)))).toBe(true)
  })

  it('some show forged tokens, some nothing that goes wrong', () => {
    expect(MANY.some(({ forgeries }) => forgeries.length > 0)).toBe(true)
    expect(MANY.some(({ file }) => file.clients !== undefined && (file.faults ?? []).length === 0)).toBe(true)
  })
})
