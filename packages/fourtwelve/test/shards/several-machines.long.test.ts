/** Sweeps and ranges of seeds on several machines, with the commands of the manifests in `examples/`. */

import { expect, it } from 'vitest'
import { githubMachines, kubernetesMachines, runMachines, runOneMachine } from './several-machines.ts'

it.each([
  ['sweep --over lag=100ms..5s --over standbys=1,2 --only none,go --set duration=5s --rate 10/s', 0],
  ['fuzz --seeds 1..40 --mutant dirty-read', 1],
])('several machines print what one machine prints, although a part is killed: %s', async (command, code) => {
  const whole = await runOneMachine(command)
  expect(whole.code).toBe(code)
  expect(await runMachines(kubernetesMachines(command))).toEqual(whole)
  expect(await runMachines(githubMachines(command))).toEqual(whole)
})
