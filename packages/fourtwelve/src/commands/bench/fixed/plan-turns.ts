/**
 * Joins the scenarios of several rows of a table, so that their jobs take short turns. The speed of a machine drifts by
 * more than the cost of forwarding, and short turns make that drift affect all rows alike.
 */

import type { Pace } from '@fourtwelve/benchmark'
import { micros, MICROS_PER_SECOND, type Micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { isDeepStrictEqual } from 'node:util'

const TURNS_PER_SECOND = 5

export interface NamedScenario {
  readonly name: string
  readonly scenario: Scenario
}

export interface Turn {
  readonly name: string
  readonly from: Micros
  readonly to: Micros
  readonly dueTimes: readonly Micros[]
}

/** A cluster that is shared by all rows that need the same servers. Each row runs as a client with the row's name. */
export interface SharedCluster {
  readonly scenario: Scenario
  readonly turns: readonly Turn[]
}

/**
 * Lists the turns in which the rows run their jobs. The order is reversed in every other round, because whichever row
 * runs last benefits from warm caches.
 */
function listTurns(names: readonly string[], { rate, jobs }: Pace): readonly Turn[] {
  const jobsPerTurn = Math.ceil(rate / TURNS_PER_SECOND)
  const findTime = (nth: number): Micros => micros(Math.round((nth * MICROS_PER_SECOND) / rate))
  return Array.from({ length: Math.ceil(jobs / jobsPerTurn) }).flatMap((_, round) => {
    const length = Math.min(jobsPerTurn, jobs - round * jobsPerTurn)
    return (round % 2 === 0 ? names : names.toReversed()).map((name, at) => {
      const first = round * jobsPerTurn * names.length + at * length
      const dueTimes = Array.from({ length }, (__, nth) => findTime(first + nth))
      return { name, from: findTime(first), to: findTime(first + length), dueTimes }
    })
  })
}

const shareCluster = (a: Scenario, b: Scenario): boolean => isDeepStrictEqual([a.server, a.given], [b.server, b.given])

/**
 * Plans the clusters on which the rows take turns. Each row must have one client. All clusters together get `pace.rate`
 * jobs a second.
 */
export function planTurns(rows: readonly NamedScenario[], pace: Pace): readonly SharedCluster[] {
  const turns = listTurns(
    rows.map(({ name }) => name),
    pace,
  )
  const duration = turns.at(-1)?.to ?? null
  const listClients = ({ name, scenario }: NamedScenario): readonly ClientLoad[] => {
    const dueTimes = turns.flatMap((turn) => (turn.name === name ? turn.dueTimes : []))
    const arrival = { kind: 'constant-rate', count: pace.rate, per: micros(MICROS_PER_SECOND), dueTimes } as const
    return scenario.clients.map((client) => ({ ...client, name, arrival }))
  }
  return rows.flatMap((row) => {
    const own = rows.filter(({ scenario }) => shareCluster(scenario, row.scenario))
    if (own[0] !== row) return []
    return {
      scenario: { ...row.scenario, duration, clients: own.flatMap(listClients) },
      turns: turns.filter((turn) => own.some(({ name }) => name === turn.name)),
    }
  })
}
