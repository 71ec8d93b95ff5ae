/**
 * `npm run bench:failover`: how long writes stop after a step-down, a second step-down and a crash, in a real Vault, in
 * `serve` and in the simulation. A failover mostly waits for timers, so several clusters run side by side.
 */

import { count } from '@fourtwelve/benchmark/measuring/flag-values'
import type { Server } from '@fourtwelve/benchmark/measuring/load'
import { figuresOf, type Row, type Section, type Target } from '@fourtwelve/benchmark/measuring/row'
import { ask, startRealCluster, until, VAULT, versionOf } from '@fourtwelve/benchmark/servers/raft-cluster'
import { setTimeout as sleep } from 'node:timers/promises'
import { startCluster } from '../clone-cluster.ts'
import { run } from '../command.ts'
import { printRows, showProgress, writeResult } from '../result.ts'
import { simulateFailovers } from './simulated-failover.ts'
import { PAUSE_MS, STEP_DOWN_GAP_MS, WriteTimes, WRITTEN_PATH, type FailoverKind, type Outage } from './write-times.ts'

const CLUSTERS = 5
/** How often each cluster goes through each kind of failover. */
const ROUNDS = 4
const SIMULATED_RUNS = 200
/** A node that has stepped down does not become active for 10 s. */
const STEP_DOWN_PERIOD_MS = 10_000
/** For this long after its start, a node detects a lost leader later than usual. */
const SETTLING_MS = 30_000
/** Each fault is delayed by a random time up to this, so that it does not synchronize with timers or other clusters. */
const JITTER_MS = 4_000
const OUTAGE_MS_MAX = 90_000
/** A step-down takes about 0.6 s, or a second more if a standby connects too early (docs/vault/failover.md#finding). */
const SLOW_STEP_DOWN_MS = 1_500
const NEAR: Target = { within: 0.3 }
const REASON =
  'A busy machine slows real processes down, and the simulation does not have that. Measure again when it is quiet.'

interface Subject {
  readonly nodes: readonly Server[]
  kill(node: number): Promise<void>
  /** Resolves when the node serves requests. */
  restart(node: number): Promise<void>
}

async function startVault(): Promise<Subject> {
  const { nodes, active, node } = await startRealCluster(VAULT)
  await ask(active, 'POST', 'sys/mounts/secret', { type: 'kv', options: { version: '2' } })
  return { nodes, kill: (at) => node(at).kill(), restart: (at) => node(at).restart() }
}

/** Starts `serve` as the Community edition, whose standbys forward every request like those of the real Vault. */
async function startServe(): Promise<Subject> {
  const cluster = await startCluster({ standbys: 2, lag: 'raft', flags: ['--set', 'switches.edition=community'] })
  return {
    nodes: cluster.addresses.map((address) => ({ ...cluster.active, address })),
    kill: (at) => cluster.inject('kill', { node: `n${at}` }),
    restart: (at) => until(() => cluster.inject('restart', { node: `n${at}` })),
  }
}

/** Sends one write without retries or redirects, and returns whether it succeeded. */
async function tryWrite({ address, token }: Server): Promise<boolean> {
  const request = { method: 'POST', headers: { 'X-Vault-Token': token }, body: '{"data":{"v":1}}' }
  try {
    const response = await fetch(`${address}/v1/${WRITTEN_PATH}`, { ...request, redirect: 'manual' })
    await response.arrayBuffer()
    return response.ok
  } catch {
    return false
  }
}

async function findActive({ nodes }: Subject): Promise<number> {
  let active = -1
  await until(async () => {
    const answers = await Promise.all(nodes.map((node) => ask(node, 'GET', 'sys/leader')))
    active = answers.findIndex((answer) => answer['is_self'] === true)
    if (active < 0) throw new Error('no node is active')
  })
  return active
}

async function stepDown({ nodes }: Subject, at: number): Promise<void> {
  const node = nodes[at]
  if (node !== undefined) await ask(node, 'PUT', 'sys/step-down')
}

async function failOver(subject: Subject, kind: FailoverKind): Promise<Outage & { readonly former: number }> {
  const { nodes } = subject
  await sleep(Math.random() * JITTER_MS)
  if (kind === 'second step-down') {
    await stepDown(subject, await findActive(subject))
    // The clients write for one pause before the second step-down.
    await sleep(STEP_DOWN_GAP_MS - PAUSE_MS[kind])
  }
  const active = await findActive(subject)
  const times = new WriteTimes(nodes.length, active)
  let isWriting = true
  const keepWriting = async (node: Server, at: number): Promise<void> => {
    for (;;) {
      const sentAt = performance.now()
      if (await tryWrite(node)) times.add(at, sentAt, performance.now())
      if (!isWriting) return
      await sleep(PAUSE_MS[kind])
    }
  }
  const waitFor = async (isDone: () => boolean): Promise<void> => {
    for (const end = performance.now() + OUTAGE_MS_MAX; !isDone(); await sleep(PAUSE_MS[kind]))
      if (performance.now() > end) throw new Error(`writes fail for ${OUTAGE_MS_MAX / 1000} s around a ${kind}`)
  }
  const writers = nodes.map(keepWriting)
  await waitFor(() => times.haveAllWritten())
  if (kind === 'crash') await subject.kill(active)
  else await stepDown(subject, active)
  times.failedAt(performance.now())
  await waitFor(() => times.hasRecovered())
  isWriting = false
  await Promise.all(writers)
  return { ...times.outage(), former: active }
}

async function failOverOften(subject: Subject, kind: FailoverKind): Promise<readonly Outage[]> {
  const outages: Outage[] = []
  for (;;) {
    const { former, ...outage } = await failOver(subject, kind)
    if (outages.push(outage) === ROUNDS) return outages
    if (kind === 'crash') await subject.restart(former)
    await sleep(kind === 'crash' ? SETTLING_MS : STEP_DOWN_PERIOD_MS)
  }
}

/** The outages of Vault, of `serve` and of the simulation, in that order. */
type Samples = readonly (readonly Outage[])[]

async function measure(groups: readonly (readonly Subject[])[], kind: FailoverKind): Promise<Samples> {
  showProgress(`${ROUNDS} times a ${kind} in each cluster`)
  const live = await Promise.all(groups.map((group) => Promise.all(group.map((each) => failOverOften(each, kind)))))
  return [...live.map((outages) => outages.flat()), simulateFailovers(kind, SIMULATED_RUNS)]
}

function sectionOf(title: string, measured: Samples): Section {
  const [vault, ...ours] = measured.map((outages) => outages.map((outage) => outage.anyNode))
  const rowOf = (name: string, samples: readonly number[] = [], rival?: readonly number[]): Row => ({
    name: `${name}, ${samples.length} times`,
    unit: 'ms',
    ...figuresOf(samples, rival),
  })
  const rows = ['serve', 'simulation'].map((name, at) => ({
    ...rowOf(name, ours[at], vault),
    target: NEAR,
    reason: REASON,
  }))
  return { title, rows: [rowOf(versionOf(VAULT) ?? VAULT, vault), ...rows] }
}

/** Reports a share, because the times fall into two groups, between which a median would jump from run to run. */
function countSlowStepDowns(measured: Samples): Section {
  const rows = [versionOf(VAULT) ?? VAULT, 'serve', 'simulation'].map((name, at): Row => {
    const outages = measured[at] ?? []
    const slow = outages.filter(({ allStandbys }) => allStandbys > SLOW_STEP_DOWN_MS)
    return { name: `${name}, ${outages.length} times`, unit: '%', value: (100 * slow.length) / outages.length }
  })
  return {
    title: `Step-downs in which a former standby accepts no write for over ${SLOW_STEP_DOWN_MS / 1000} s.`,
    rows,
  }
}

interface Options {
  readonly clusters: number
  readonly secondStepDown?: true
}

await run(
  'bench:failover',
  (command) =>
    command
      .description(
        'Takes about six minutes. It needs `vault` in PATH, or VAULT. With the default number of clusters, it writes bench/results/failover*.json.',
      )
      .option('--clusters <n>', 'clusters of each kind that run side by side', count, CLUSTERS)
      .option('--second-step-down', 'measure only the second of two step-downs'),
  async ({ clusters, secondStepDown }: Options) => {
    if (versionOf(VAULT) === null)
      throw new Error(`${VAULT} does not run: put Vault into PATH, or set VAULT to its path`)
    showProgress(`starting ${2 * clusters} clusters`)
    const groups = await Promise.all(
      [startVault, startServe].map((start) => Promise.all(Array.from({ length: clusters }, start))),
    )
    const report = (name: string, sections: readonly Section[]): void => {
      if (clusters === CLUSTERS) writeResult(name, { sections })
      printRows(sections)
    }
    const title = `Second step-down after ${STEP_DOWN_GAP_MS / 1000} s, until any node accepts a write.`
    report('failover-second-step-down', [sectionOf(title, await measure(groups, 'second step-down'))])
    if (secondStepDown) return
    await sleep(STEP_DOWN_PERIOD_MS)
    const stepDowns = await measure(groups, 'step-down')
    await sleep(STEP_DOWN_PERIOD_MS)
    const crashes = await measure(groups, 'crash')
    report('failover', [
      sectionOf('Step-down, until any node accepts a write.', stepDowns),
      countSlowStepDowns(stepDowns),
      sectionOf('Crash, until any node accepts a write.', crashes),
    ])
  },
)
