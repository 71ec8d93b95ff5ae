/** A fault that is added to the catalog leaves released seeds as they are, and wide seeds draw it. */

import { generateScenario } from '@fourtwelve/fuzzer'
import type { DialectName } from '@fourtwelve/protocol'
import { createRandomStreams } from '@fourtwelve/simulation'
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { beforeAll, expect, it } from 'vitest'

const SEEDS = 200
const SCRIPT = fileURLToPath(new URL('./draw-with-new-fault.js', import.meta.url))

const draw = (dialect: DialectName, isWide: boolean): readonly string[] =>
  Array.from({ length: SEEDS }, (_, seed) =>
    JSON.stringify(generateScenario((name) => createRandomStreams(seed).stream(name), seed, null, dialect, isWide)),
  )

let withFault: Record<DialectName | 'wide', readonly string[]>
beforeAll(() => {
  withFault = JSON.parse(execFileSync(process.execPath, [SCRIPT, String(SEEDS)], { encoding: 'utf8', maxBuffer: 1e8 }))
})

it.each(['vault', 'openbao'] as const)('changes no released seed of %s', (dialect) => {
  const changed = draw(dialect, false).flatMap((draft, seed) => (draft === withFault[dialect][seed] ? [] : [seed]))
  expect(changed).toEqual([])
})

it('is in scripts and loads of wide seeds, and leaves most of these seeds unchanged', () => {
  expect(withFault.wide.some((draft) => draft.includes('"new_fault":'))).toBe(true)
  expect(withFault.wide.some((draft) => draft.includes('"do":"new-fault"'))).toBe(true)
  const unchanged = draw('vault', true).filter((draft, seed) => draft === withFault.wide[seed])
  expect(unchanged.length).toBeGreaterThan(0.7 * SEEDS)
})
