/**
 * Removes the requests, steps and initial data that a failure does not need.
 *
 * Invariant: trimming does not change the lag and faults that the failure needs, so the reported conditions also apply
 * to the user's complete jobs.
 */

import { isJsonObject, MICROS_PER_MS, type JsonObject } from '@fourtwelve/protocol'
import { smallerLists, withoutKeys } from '../reductions.ts'
import { addConditions, findHighestLag, listRows, setLags } from './conditions.ts'
import type { Trial } from './fuzz-file.ts'
import type { Broken } from './simulate-once.ts'
import type { Search } from './search.ts'
import { calmDown, listClients, setClients } from './shrink-jobs.ts'

type Control = (trial: Trial) => Trial

const CONTROLS: readonly Control[] = [
  calmDown,
  ({ file, conditions }) => ({ file, conditions: { ...conditions, faults: [] } }),
  ({ file, conditions }) => ({ file, conditions: setLags(conditions, (lag) => Math.max(0, lag - MICROS_PER_MS)) }),
]

export function trimFile(search: Search): void {
  const { best, subject } = search
  // Write the routes into the file, so that each request keeps its node when other requests are removed.
  const { clients } = addConditions(best.file, subject.scenario, best.conditions)
  if (clients !== undefined)
    search.attempt({ file: { ...best.file, clients }, conditions: { ...best.conditions, routes: {} } })
  const { symptom, kind } = search.broken
  const isSame = (broken: Broken): boolean => broken.symptom === symptom
  const isOfKind = (broken: Broken): boolean => broken.kind === kind
  const controls = CONTROLS.filter((control) => !search.shows(control(search.best), isOfKind))
  const isFair = (trial: Trial): boolean => controls.every((control) => !search.shows(control(trial), isOfKind))
  // If the scenario fails under all conditions, only cut requests from the end, because a failure caused by removing a
  // write would look like the user's original failure.
  const lists = controls.length === 0 ? [listEnds] : [listEnds, listFewerRequests, listLessData]
  for (const list of lists)
    while (
      search.attemptAny(
        [...list(search.best.file)].map((file) => ({ file })),
        isFair,
        isSame,
      )
    );
  const { file, conditions, scenario } = search.best
  const [{ standbys }, ...others] = scenario.topology
  // Try a single standby only if there is one cluster and no fault. With a fault, the number of nodes decides whether a
  // majority is left.
  if (standbys > 1 && others.length + scenario.faults.length === 0) {
    const one = { ...conditions, lags: { n1: findHighestLag(conditions) } }
    search.attempt({ file: { ...file, topology: { standbys: 1 } }, conditions: one }, isFair, isSame)
  }
}

function* editRequests(
  file: JsonObject,
  edit: (rows: readonly JsonObject[]) => Iterable<readonly JsonObject[]>,
): Generator<JsonObject> {
  const clients = listClients(file)
  for (const steps of edit(listRows(file['steps']))) yield { ...file, steps }
  for (const [at, client] of clients.entries())
    for (const flow of edit(client.flow))
      if (flow.length > 0) yield setClients(file, clients.with(at, { ...client, flow }))
}

const listEnds = (file: JsonObject): Iterable<JsonObject> =>
  editRequests(file, (rows) => rows.map((_, length) => rows.slice(0, length)))

function* listFewerRequests(file: JsonObject): Generator<JsonObject> {
  for (const faults of smallerLists(listRows(file['faults']))) yield { ...file, faults }
  yield* editRequests(file, smallerLists)
}

function* listLessData(file: JsonObject): Generator<JsonObject> {
  for (const key of ['given', 'values']) {
    const section = file[key]
    if (isJsonObject(section)) for (const less of withoutKeys(section, 2)) yield { ...file, [key]: less }
  }
}
