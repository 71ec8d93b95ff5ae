/** Sets a switch that follows from other keys of a file, unless the file or `--set` states that switch. */

import type { Switches, SwitchName } from '@fourtwelve/protocol'
import type { Scenario } from '../model/scenario.ts'

export const statesSwitch = ({ statedSwitches = [] }: Scenario, name: SwitchName): boolean =>
  statedSwitches.includes(name)

export function inferSwitch<Name extends SwitchName>(scenario: Scenario, name: Name, value: Switches[Name]): Scenario {
  if (statesSwitch(scenario, name)) return scenario
  const { server } = scenario
  return { ...scenario, server: { ...server, switches: { ...server.switches, [name]: value } } }
}
