/** Makes the clients of a scenario behave as the user's programs do today, behind the user's load balancer. */

import { PROGRAM_NAMES, PROGRAMS, selectPrograms, type ClientPreset, type ProgramName } from '@fourtwelve/client'
import { listStatedRetries } from './request-policy.ts'
import { USUAL_SITUATION, type ClientLoad, type Scenario, type Share, type Situation } from './scenario.ts'

/** Applies a top-level `client` or `balancing`. In a file without these keys, no program is guessed. */
export const applyStatedSituation = (scenario: Scenario): Scenario =>
  statesClients(scenario) ? applySituation(scenario) : scenario

/** Returns whether the file has a top-level `client` or `balancing`. */
const statesClients = ({ situation = USUAL_SITUATION }: Scenario): boolean =>
  situation.programs.length > 0 || situation.balancing !== null

export function applySituation(scenario: Scenario): Scenario {
  const { programs, balancing } = scenario.situation ?? USUAL_SITUATION
  const named = scenario.clients.map((client) => client.program ?? guessProgram(client, programs))
  const unused = programs.filter((program) => !named.includes(program))
  const names = new Set(scenario.clients.map(({ name }) => name))
  const clients = scenario.clients.flatMap((client, at) => {
    const program = named[at]
    if (program === undefined) return shareFlow(client, unused.length > 0 ? unused : programs, names)
    const own = programs.includes(program) && client.program === undefined
    // A program that the user has named must be covered, even if each flow has one of its own.
    if (!named.includes(undefined) && unused.length > 0) return shareFlow(client, [program, ...unused], names)
    if (own) return shareFlow(client, [program], names)
    const isProgramGuessed = client.program === undefined && listStatedRetries(client).length > 0
    return [{ ...client, program, ...(isProgramGuessed && { isProgramGuessed }) }]
  })
  return { ...scenario, clients: clients.map((client) => balance(client, balancing)) }
}

/** Returns the name that a client has in the file, which thresholds use. The copies of a split client share it. */
export const getWrittenName = ({ name, sessionName = name }: ClientLoad): string => sessionName

/** Returns how many of a client's first `total` jobs or sessions belong to the copy that has this share. */
export const countShare = (total: number, { at, of }: Share): number => Math.max(0, Math.ceil((total - at) / of))

/**
 * Returns the program that a preset implies. Most presets of Vault's Go client imply none, as other programs use it.
 */
export function findOwner(preset: ClientPreset): ProgramName | undefined {
  if (preset in PROGRAMS.go.snippets) return preset === 'go' || preset.startsWith('bao-') ? 'go' : undefined
  return selectPrograms(({ snippets }) => preset in snippets)[0]
}

/**
 * Guesses a client's program from its name or its mitigation, but never against the programs that the user has named.
 */
function guessProgram({ name, mitigation }: ClientLoad, stated: readonly ProgramName[]): ProgramName | undefined {
  const guess = PROGRAM_NAMES.find((program) => program === name) ?? findOwner(mitigation)
  return guess !== undefined && (stated.length === 0 || stated.includes(guess)) ? guess : undefined
}

/**
 * Returns whether a program can keep the client's mitigation. For example, hvac must not get Go's retries, but a
 * sidecar serves any program.
 */
function canBehave(program: ProgramName, { program: stated, name, mitigation }: ClientLoad): boolean {
  if (stated === program || name === program || /^(agent|proxy)-/.test(mitigation)) return true
  const isBuiltOnGo = program === 'go' || (program === 'terraform' && mitigation.startsWith('read-your-writes'))
  const owner = findOwner(mitigation)
  return stated === undefined && (owner === undefined ? isBuiltOnGo : owner === program)
}

/**
 * Splits a client's jobs equally among programs. Each keeps the file's mitigation only if that program supports it.
 * `taken` has the names of the file's clients.
 */
function shareFlow(
  client: ClientLoad,
  programs: readonly ProgramName[],
  taken: ReadonlySet<string>,
): readonly ClientLoad[] {
  if (programs.length === 0) return [client]
  const { name, mitigation } = client
  const findFreeName = (wanted: string): string => (taken.has(wanted) ? findFreeName(`${wanted}_`) : wanted)
  return programs.map((program, at) => ({
    ...(programs.length === 1 ? client : takeShare(client, { at, of: programs.length })),
    name: at === 0 ? name : findFreeName(`${name}-${program}`),
    sessionName: name,
    program,
    mitigation: mitigation !== 'none' && canBehave(program, client) ? mitigation : PROGRAMS[program].preset,
  }))
}

function takeShare(client: ClientLoad, share: Share): ClientLoad {
  const { arrival, flowsMax } = client
  return {
    ...client,
    arrival: 'count' in arrival ? { ...arrival, count: arrival.count / share.of, share } : { ...arrival, share },
    flowsMax: flowsMax === null ? null : countShare(flowsMax, share),
  }
}

function balance(client: ClientLoad, balancing: Situation['balancing']): ClientLoad {
  const { routing, program } = client
  if (balancing === null || routing.kind === 'node' || routing.kind === 'active-only') return client
  if (balancing === 'connection' && (program === undefined || PROGRAMS[program].keepsConnection))
    return { ...client, routing: { kind: 'sticky' } }
  return routing.kind === 'sticky' ? { ...client, routing: { kind: 'random' } } : client
}
