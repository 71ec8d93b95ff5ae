/**
 * Grades a client by running the trials one after another, and resets the server between runs. The client sends its
 * requests to a gateway in front of the nodes, so that the current trial can inject a fault before a node sees the
 * request.
 */

import { replaceAddresses, type ProxyOptions } from '@fourtwelve/http'
import type { NodeId } from '@fourtwelve/protocol'
import { TRIAL_NAMES, type TrialName } from '@fourtwelve/report'
import { count, systemError, UserError } from '@fourtwelve/text'
import type { Words } from './client-process.ts'
import { Baselines } from './effects/baselines.ts'
import { showName } from './effects/difference.ts'
import type { Recording } from './effects/recording.ts'
import { formatAddress, HOST, type NodePorts } from './gateway/node-ports.ts'
import { findUnrepeated, listPositions } from './gateway/positions.ts'
import { readChanges, type Change } from './harm/changes.ts'
import { withTokenLog } from './gateway/log-tokens.ts'
import { findHarm } from './harm/find-harm.ts'
import { findPrintedSubstitutes } from './harm/printed-substitutes.ts'
import { VaultValues } from './harm/vault-values.ts'
import { REAL_MACHINE, type Machine } from './machine.ts'
import { runTrialPlan, type CompletedTrial } from './run-trial-plan.ts'
import { runTrial, type Handle, type Run, type RunSetup } from './run-trial.ts'
import { IDLE_SETUP_WARNING, runSetup, type Setup } from './setup-command.ts'
import { summarize, type Grades, type SummaryOptions } from './summarize.ts'
import { ALL_TRIALS } from './trials/all-trials.ts'
import type { TrialContext, TrialPlan, Verdict } from './trials/trial.ts'
import { describeBadEnd } from './trials/verdicts.ts'
import { explainUnrepeatable, explainUnusableRun } from './unusable-run.ts'
import { listWarnings } from './warnings.ts'

export interface GradeOptions extends SummaryOptions {
  readonly tls: ProxyOptions['tls']
  /** The port that the gateway listens on, or 0 for any free port. */
  readonly port: number
  /** The ports whose addresses the nodes hand out. A real server has none, and hands out its own address. */
  readonly nodePorts?: NodePorts | undefined
  /**
   * Returns the environment variables that point a command at `address`, including the root token. It is called before
   * the setup and before each run. `variables`, such as those of the setup, override the defaults.
   */
  readonly prepareEnvironment: (address: string, variables?: NodeJS.ProcessEnv) => NodeJS.ProcessEnv
  /** Whether the client gets the root token. */
  readonly hasToken: boolean
  /** The shell command of `--setup`, or null if there is none. */
  readonly setup: string | null
  readonly until: string | null
  /** The shell command of `--always`, or null if there is none. */
  readonly always: string | null
  /** The fields and paths that `--ignore-field` excludes when the effects of runs are compared. */
  readonly ignoredFields: readonly string[]
  readonly onSetup: (variables: Setup['variables']) => void
  readonly warn: (warning: string) => void
  /**
   * Saves the program's local files, such as Terraform state, after the setup. Returns a function that restores them,
   * which is called before each run.
   */
  readonly saveLocalState: () => () => void
  /** The file in which the gateway records the tokens that the commands obtain or look up. */
  readonly tokenLog: string
  /** The trials to run in addition to `baseline`, which always runs. */
  readonly only: readonly TrialName[]
  readonly timeoutMs: number
  /**
   * The maximum number of requests that a trial injects its fault into (`--positions`). With `--strict`, the limit does
   * not apply to trials whose `share` is `all`.
   */
  readonly positionsMax: number
  readonly onTrial: (trial: TrialName, done: number, all: number) => void
  readonly interrupted: Promise<unknown>
}

/**
 * With `--strict`, the maximum number of a daemon's requests with the same method and path that are tested. `--strict`
 * watches a daemon for seconds and has no other limit, so it would otherwise test every poll.
 */
const STRICT_POLLS_MAX = 5
const NO_TOKEN = { VAULT_TOKEN: undefined, BAO_TOKEN: undefined }
/**
 * Matches the variables for Vault's address and token. If the setup sets them, only the client gets the new values. The
 * commands of `--until` and `--always` keep the root token and an address that bypasses the faults.
 */
const ACCESS = /^(?:VAULT|BAO)_(?:ADDR|TOKEN)$/

type FindChanges = (run: Recording) => Promise<readonly Change[]>

type RunOnce = (
  start: TrialPlan['start'],
  aim: Pick<RunSetup, 'baseline' | 'positions' | 'targets' | 'compare'>,
) => Promise<Run>

/**
 * Runs the setup and the trials, and returns the grades, or null if grading was interrupted. Throws UserError if the
 * port is in use, the setup fails, or the client cannot start.
 */
export async function gradeClient(options: GradeOptions, machine: Machine = REAL_MACHINE): Promise<Grades | null> {
  const { stage, tls, words, isStrict, timeoutMs, interrupted } = options
  const passOn: Handle = async (_, forward, __, addressee) =>
    forward(stage.backendOf(addressee ?? (await stage.findActive()) ?? stage.first))
  let setupRequests = 0
  let handle: Handle = (request, ...rest) => {
    // Health checks do not count as setup requests: a script may wait for our cluster, and then configure another by
    // mistake.
    if (!request.target.startsWith('/v1/sys/health')) setupRequests += 1
    return passOn(request, ...rest)
  }
  const values = new VaultValues()
  const createHandler = (addressee: NodeId | null): ProxyOptions['handle'] => {
    const logged = withTokenLog(options.tokenLog, (request, forward, peer) => handle(request, forward, peer, addressee))
    return options.only.includes('long-outage') ? values.watch(logged) : logged
  }
  const gateway = machine.createProxy({ tls, handle: createHandler(null) })
  options.nodePorts?.receive(createHandler)
  const nodeAddresses = options.nodePorts?.addresses ?? {}
  // The commands of `--until` and `--always` use a second proxy, so that their requests get no faults and are not
  // graded. For the same reason, that proxy hands out its own address in place of each node's.
  let bypassAddress = ''
  const bypass = machine.createProxy({
    tls,
    handle: withTokenLog(options.tokenLog, async (request, forward, peer) => {
      const response = await passOn(request, forward, peer, null)
      const changes = Object.values(nodeAddresses).map((address) => [address, bypassAddress] as const)
      return response && replaceAddresses(response, request.target, changes)
    }),
  })
  const listen = async (server: typeof gateway, port: number): Promise<string> => {
    const found = await server.listen(port, HOST).catch((error: unknown) => {
      throw new UserError(`port ${port} cannot be used: ${systemError(error)}. Choose another --port.`)
    })
    return formatAddress(tls, found)
  }
  let setup: Setup | null = null
  try {
    const address = await listen(gateway, options.port)
    bypassAddress = await listen(bypass, 0)
    if (options.setup !== null) {
      setup = await runSetup(options.setup, options.prepareEnvironment(address), interrupted)
      if (setup === null) return null
      if (setupRequests === 0) options.warn(IDLE_SETUP_WARNING)
      options.onSetup(setup.variables)
    }
    await stage.save()
    const restoreLocalState = options.saveLocalState()
    const { variables } = setup ?? {}
    const forUntil = Object.fromEntries(Object.entries(variables ?? {}).filter(([name]) => !ACCESS.test(name)))
    const prepareCheck = (command: string | null): RunSetup['until'] => {
      if (command === null) return null
      const env = options.prepareEnvironment(bypassAddress, forUntil)
      return () => machine.startShell(command, env)
    }
    const [until, always] = [prepareCheck(options.until), prepareCheck(options.always)]
    const findChanges: FindChanges = (run) => readChanges(run, stage, bypassAddress, machine.createDispatcher)
    return await runAllTrials(options, findChanges, values, (start, aim) => {
      restoreLocalState()
      const env = options.prepareEnvironment(address, { ...(options.hasToken ? {} : NO_TOKEN), ...variables })
      const receive = (next: Handle): void => void (handle = next)
      return runTrial(start, {
        stage,
        address,
        nodeAddresses,
        startClient: () => machine.startClient(words, env),
        until,
        always,
        isStrict,
        timeoutMs,
        ...aim,
        receive,
        interrupted,
      })
    })
  } finally {
    await Promise.all([gateway.close(), bypass.close(), setup?.stop()])
  }
}

const WITHOUT_FAULTS: TrialPlan['start'] = () => Promise.resolve({ handle: (_, send) => send(), judge: () => [] })

async function runAllTrials(
  options: GradeOptions,
  findChanges: FindChanges,
  values: VaultValues,
  runOnce: RunOnce,
): Promise<Grades | null> {
  const { stage, words } = options
  const names = TRIAL_NAMES.filter((name) => name !== 'baseline').filter((name) => options.only.includes(name))
  let isInterrupted = false
  void options.interrupted.then(() => (isInterrupted = true))
  options.onTrial('baseline', 0, names.length + 1)
  const runBaseline = (): Promise<Run> =>
    runOnce(WITHOUT_FAULTS, { baseline: null, positions: [], targets: [], compare: null })
  const repeatBaseline = (): Promise<Run> => stage.reset().then(runBaseline)
  const first = await runBaseline()
  if (isInterrupted) return null
  const isWorking = judgeBaseline(first, words).result === 'pass'
  // The second run without faults supplies the requests that the trials target. Like every trial, and unlike the first
  // run, it starts with whatever files an earlier run has left.
  const baseline = isWorking ? await repeatBaseline() : first
  if (isInterrupted) return null
  const pollsMax = options.until !== null && options.isStrict ? STRICT_POLLS_MAX : Infinity
  const positions = listPositions(baseline.ending.exchanges).filter(({ occurrence }) => occurrence <= pollsMax)
  const unrepeatable = isWorking ? explainUnrepeatable(baseline, words) : null
  const verdict: Verdict =
    unrepeatable === null ? judgeBaseline(baseline, words) : { result: 'fail', reason: unrepeatable, met: [] }
  const outcomes = verdict.result === 'pass' ? positions.map((position) => ({ ...verdict, position, reason: '' })) : []
  const unrepeated =
    verdict.result === 'pass' ? findUnrepeated(first.ending.exchanges, baseline.ending.exchanges) : undefined
  const completed = new Map<TrialName, CompletedTrial>([
    ['baseline', { verdict, run: baseline, outcomes, unrepeated, durationMs: baseline.durationMs }],
  ])
  if (verdict.result !== 'pass') return summarize(completed, 'baseline', options)
  const baselines = new Baselines([first.recording, baseline.recording], {
    isDaemon: options.until !== null,
    ignored: options.ignoredFields,
  })
  const context: TrialContext = {
    stage,
    positions,
    firstRun: first.ending.exchanges,
    baselineMs: baseline.durationMs,
    isStrict: options.isStrict,
    positionsMax: options.positionsMax,
  }
  for (const name of names) {
    options.onTrial(name, completed.size, names.length + 1)
    const plan = ALL_TRIALS[name](context)
    if (typeof plan === 'string') {
      completed.set(name, leaveUnexercised(plan, null))
      continue
    }
    const limit = options.isStrict && plan.share === 'all' ? Infinity : options.positionsMax
    const one = await runTrialPlan(plan, limit, async (targets, part) => {
      await stage.reset()
      const runAgain = async (): Promise<Recording | null> => {
        if (isInterrupted) return null
        const again = await repeatBaseline()
        const reason = explainUnrepeatable(again, words)
        if (reason !== null) completed.set(name, leaveUnexercised(reason, again))
        return reason === null ? again.recording : null
      }
      const compare: RunSetup['compare'] = async (recording, ending) => {
        if (plan.checksHarm === true && !isInterrupted) {
          const comparison = baselines.createComparison(recording)
          // An exit code other than 0 warns the caller not to use the output.
          const printed = ending.code === 0 ? findPrintedSubstitutes(comparison, values) : []
          return findHarm(await findChanges(recording), comparison, printed)
        }
        const hasSucceeded = describeBadEnd(ending) === null
        return hasSucceeded && plan.isHopeless !== true ? baselines.findDifferences(recording, runAgain) : []
      }
      const aim = { baseline: baseline.ending, positions, targets, compare }
      const run = await runOnce((each) => part.start(each), aim)
      const problem = explainUnusableRun(run, words)
      if (problem !== null) completed.set(name, leaveUnexercised(problem, run))
      return isInterrupted || completed.has(name) ? null : run
    })
    if (isInterrupted) return null
    if (one === null) return summarize(completed, name, options)
    completed.set(name, one)
  }
  const warnings = listWarnings(baseline, [...completed.values()].slice(1), baselines.hasVisibleEffect())
  return { ...summarize(completed, null, options), warnings }
}

const leaveUnexercised = (reason: string, run: Run | null): CompletedTrial => ({
  verdict: { result: 'not-exercised', reason, met: [] },
  run,
  outcomes: [],
  durationMs: run?.durationMs ?? 0,
})

function judgeBaseline(run: Run, words: Words): Verdict {
  const { length } = run.ending.exchanges
  if (run.ending.until === 'stale') return { result: 'fail', reason: explainUnusableRun(run, words) ?? '', met: [] }
  if (run.unfollowed !== null) {
    const reason = `${showName(run.unfollowed)} was redirected to a normalized path, and not repeated there. Correct the path.`
    return { result: 'fail', reason, met: [] }
  }
  const sent = length === 0 ? 'It sent no request to VAULT_ADDR.' : `It sent ${count(length, 'request')}.`
  const badEnd = describeBadEnd(run.ending)
  return {
    result: badEnd === null && length > 0 ? 'pass' : 'fail',
    reason: badEnd === null ? sent : `${badEnd} ${sent}`,
    met: [],
  }
}
