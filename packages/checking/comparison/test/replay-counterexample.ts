/** Checks that a finite limit has a counterexample, by replaying its schedule with the requests of the file. */

import { runWorkload } from '@fourtwelve/scenario/simulated'
import { expect } from 'vitest'

function countHarmed(scenario, { client, ignoresStale }) {
  const outcomes = []
  runWorkload(scenario, { onJob: (job) => job.client === client && outcomes.push(job.outcome) })
  return outcomes.filter((outcome) => (ignoresStale ? outcome === 'failed' : outcome !== 'right')).length
}

/** Returns the file's own client, with the schedule and the listed times that the search has chosen for it. */
function restoreClient({ name, scheduled, flowsMax, flow, arrival }, workload) {
  const written = workload.clients.find((client) => client.name === name)
  const restore = (request, at) => {
    expect(request.longerPauses ?? [0]).toContain(flow[at].pause - request.pause)
    return { ...request, node: null, pause: flow[at].pause }
  }
  for (const ahead of arrival.ahead ?? []) expect(written.arrival.ahead).toContain(ahead)
  if ('ahead' in arrival) expect(arrival.count).toBeLessThanOrEqual(Math.ceil(written.arrival.count))
  return {
    ...written,
    ...('ahead' in arrival && { arrival }),
    routing: { kind: 'active-only' },
    scheduled,
    flowsMax,
    flow: written.flow.map(restore),
  }
}

function checkRequests({ name, flow }, { clients }) {
  const dropPauses = ({ pause: _pause, longerPauses: _longer, ...request }) => request
  const written = clients.find((client) => client.name === name)
  if (name !== 'the.steps') expect(flow.map(dropPauses)).toEqual(written.flow.map(dropPauses))
}

const moveToActive = (job) => ({ ...job, requests: job.requests.map((request) => ({ ...request, node: null })) })

export function replayCounterexample({ limit, weakness, counterexample }, workload) {
  if (typeof limit !== 'number' || ['overlap', 'write-peak'].includes(weakness))
    return expect(counterexample).toBeUndefined()
  const { lag, scenario, control } = counterexample
  expect(lag).toBeGreaterThan(limit)
  // The file's own jobs have no schedule, a secondary's active node lags too, and steps are scheduled as a client.
  // A shared OpenBao client is replaced with one that has lost its index.
  const losesIndex = workload.clients.some(({ mitigation }) => mitigation === 'bao-strong-shared')
  const isPlain = weakness !== 'own-jobs' && workload.topology.length === 1 && workload.steps.length === 0
  if (!losesIndex) for (const client of scenario.clients) checkRequests(client, workload)
  // An outage of the active node can harm the control too, and its election depends on how idle time is skipped.
  const planned = workload.faults.flatMap((row) => row.faults ?? row.fault)
  const stopsActiveNode = weakness === 'outage' && planned.some(({ node }) => node === 'active')
  if (!isPlain || losesIndex || stopsActiveNode)
    return expect(countHarmed(scenario, counterexample)).toBeGreaterThan(countHarmed(control, counterexample))
  const clients = scenario.clients.map((client) => restoreClient(client, workload))
  // The search fixes a random delay of the network or the disks at one value of its range, and has its own seed.
  const { faults, duration, network, disk, seed } = scenario
  const replayed = { ...workload, clients, lag: scenario.lag, faults, duration, network, disk, seed }
  const onActive = clients.map((client) => ({ ...client, scheduled: client.scheduled.map(moveToActive) }))
  expect(countHarmed(replayed, counterexample)).toBeGreaterThan(0)
  expect(countHarmed({ ...replayed, clients: onActive }, counterexample)).toBe(0)
}
