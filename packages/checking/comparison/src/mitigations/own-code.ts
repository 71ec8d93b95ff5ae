/** Describes in words how to implement a mitigation, for client programs for which we have no code snippet. */

import type { ClientPreset, ProgramName } from '@fourtwelve/client'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'

/**
 * How the advice names each of these programs, with a hint on where the code goes. docs/mitigations.md#own-retry has
 * the sources.
 */
const PLACES: Readonly<Partial<Record<ProgramName, string>>> = {
  spring: 'Spring (use an interceptor of its HTTP client)',
  other: 'other clients',
}

export const OWN_CODE_PROGRAMS: readonly ProgramName[] = ['spring', 'other']

/** The client presets that simulate a program whose author has followed the instructions in `INSTRUCTIONS`. */
export const OWN_CODE_PRESETS: Readonly<Record<'retry' | 'index', 'fast-retry' | 'fast-read-your-writes'>> = {
  retry: 'fast-retry',
  index: 'fast-read-your-writes',
}

const RETRY = 'repeat any request that gets a 412, up to 40 times, with waits that double from 50 ms to 1 s'
const SEND_INDEX = 'send the newest X-Vault-Index of the same process with each request'

const INSTRUCTIONS: Readonly<Partial<Record<ClientPreset, string>>> = {
  'fast-retry': RETRY,
  'fast-read-your-writes': `${SEND_INDEX}, and ${RETRY}`,
  'bao-hvac-forward': `${SEND_INDEX}, together with X-Vault-Inconsistent: forward-active-node`,
  'bao-hvac-await': `${SEND_INDEX}, together with X-Vault-Inconsistent: await-state`,
}

const SETTINGS_OF_OTHERS =
  'VaultSharp has MyHttpClientProviderFunc for that, and External Secrets has readYourWrites and forwardInconsistent. ' +
  'Jenkins retries a 412 until its timeout, but only with vault-java-driver 6.2.1 or later.'

export const needsOwnCode = ({ program = 'other' }: ClientLoad): boolean => OWN_CODE_PROGRAMS.includes(program)

/**
 * Returns instructions that make the programs without a code snippet behave like the preset. Returns an empty string if
 * the scenario has no such program, or if `INSTRUCTIONS` has none for the preset.
 */
export function describeOwnCode(clients: Scenario['clients'], preset: ClientPreset): string {
  const programs = new Set(clients.filter(needsOwnCode).map(({ program = 'other' }) => program))
  const instruction = INSTRUCTIONS[preset]
  if (programs.size === 0 || instruction === undefined) return ''
  const places = [...programs].map((program) => PLACES[program]).join(' or ')
  const settings = programs.has('other') && !preset.startsWith('bao-') ? ` ${SETTINGS_OF_OTHERS}` : ''
  return `There is no tested code for ${places}, so write it: ${instruction}.${settings}`
}
