/** Makes the clients of a scenario behave as the user's programs do today, behind the user's load balancer. */

import { PROGRAM_NAMES, PROGRAMS, selectPrograms, type ClientPreset, type ProgramName } from '@fourtwelve/client'
import { USUAL_SITUATION, type ClientLoad, type Scenario, type Situation } from './scenario.ts'

export function applySituation(scenario: Scenario): Scenario {
  const { programs, balancing } = scenario.situation ?? USUAL_SITUATION
  const named = scenario.clients.map((client) => client.program ?? guessProgram(client, programs))
  const unused = programs.filter((program) => !named.includes(program))
  const clients = scenario.clients.flatMap((client, at) => {
    const program = named[at]
    if (program === undefined) return shareFlow(client, unused.length > 0 ? unused : programs)
    const own = programs.includes(program) && client.program === undefined
    // A program that the user has named must be covered, even if each flow has one of its own.
    if (!named.includes(undefined) && unused.length > 0) return shareFlow(client, [program, ...unused])
    return own ? shareFlow(client, [program]) : [{ ...client, program }]
  })
  return { ...scenario, clients: clients.map((client) => balance(client, balancing)) }
}

/**
 * Returns the program that a preset implies. Most presets of Vault's Go client imply none, as other programs use it.
 */
export function findOwner(preset: ClientPreset): ProgramName | undefined {
  if (preset in PROGRAMS.go.snippets) return preset === 'go' || preset.startsWith('bao-') ? 'go' : undefined
  return selectPrograms(({ snippets }) => preset in snippets)[0]
}

/** A guess never contradicts the programs that the user has named. */
function guessProgram({ name, mitigation }: ClientLoad, stated: readonly ProgramName[]): ProgramName | undefined {
  const guess = PROGRAM_NAMES.find((program) => program === name) ?? findOwner(mitigation)
  return guess !== undefined && (stated.length === 0 || stated.includes(guess)) ? guess : undefined
}

/**
 * Whether a program can keep the client's mitigation: hvac must not get Go's retries, but a sidecar serves any program.
 */
function canBehave(program: ProgramName, { program: stated, name, mitigation }: ClientLoad): boolean {
  if (stated === program || name === program || /^(agent|proxy)-/.test(mitigation)) return true
  const isBuiltOnGo = program === 'go' || (program === 'terraform' && mitigation.startsWith('read-your-writes'))
  const owner = findOwner(mitigation)
  return stated === undefined && (owner === undefined ? isBuiltOnGo : owner === program)
}

/** Splits a client's jobs equally among programs. Each keeps the file's mitigation only if that program supports it. */
function shareFlow(client: ClientLoad, programs: readonly ProgramName[]): readonly ClientLoad[] {
  if (programs.length === 0) return [client]
  const { name, arrival, mitigation } = client
  return programs.map((program, at) => ({
    ...client,
    name: at === 0 ? name : `${name}-${program}`,
    sessionName: name,
    program,
    mitigation: mitigation !== 'none' && canBehave(program, client) ? mitigation : PROGRAMS[program].preset,
    arrival: 'count' in arrival ? { ...arrival, count: arrival.count / programs.length } : arrival,
  }))
}

function balance(client: ClientLoad, balancing: Situation['balancing']): ClientLoad {
  const { routing, program } = client
  if (balancing === null || routing.kind === 'node' || routing.kind === 'active-only') return client
  if (balancing === 'connection' && (program === undefined || PROGRAMS[program].keepsConnection))
    return { ...client, routing: { kind: 'sticky' } }
  return routing.kind === 'sticky' ? { ...client, routing: { kind: 'random' } } : client
}
