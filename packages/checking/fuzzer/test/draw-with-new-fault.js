/**
 * Adds a fault to the catalog before the fuzzer is loaded, and prints the scenarios of the first seeds. It runs in a
 * process of its own, because other tests share the loaded catalog.
 */

import { FAULT_NAMES, FAULTS } from '@fourtwelve/runtime-contract'
import { createRandomStreams } from '@fourtwelve/simulation'

FAULTS['new-fault'] = {
  help: 'a later fault',
  target: 'process',
  effect: { kind: 'delay' },
  parameters: {},
  endedBy: null,
  examples: [{}],
}
// At the start of the catalog, it would shift the random numbers of every other fault.
FAULT_NAMES.unshift('new-fault')

const { generateScenario } = await import('@fourtwelve/fuzzer')

const draw = (dialect, isWide) =>
  Array.from({ length: Number(process.argv[2]) }, (_, seed) =>
    JSON.stringify(generateScenario((name) => createRandomStreams(seed).stream(name), seed, null, dialect, isWide)),
  )

console.log(JSON.stringify({ vault: draw('vault', false), openbao: draw('openbao', false), wide: draw('vault', true) }))
