/** The flags of `grade`, the cluster that they ask for, and the command that repeats a trial. */

import { formatDuration, milliseconds } from '@fourtwelve/protocol'
import type { GradedClient, TrialName } from '@fourtwelve/report'
import { convertFlag } from '@fourtwelve/scenario'
import { shellQuote } from '@fourtwelve/text'
import { listTestFlags, RESTORE_SETTING, type ServeFlags } from '../../cluster/options.ts'
import { planServe, type ServePlan } from '../../cluster/plan.ts'
import type { Io } from '../../terminal/io.ts'
import { chooseRootToken } from '../../user-command/root-token.ts'

export interface GradeFlags extends Pick<
  ServeFlags,
  'dialect' | 'standbys' | 'clusters' | 'lag' | 'rootToken' | 'config' | 'set' | 'balancer' | 'tls' | 'allowRemoteKeys'
> {
  readonly only?: readonly TrialName[]
  readonly skip?: readonly TrialName[]
  /** The value of `--timeout`, in milliseconds. */
  readonly timeout?: number
  readonly setup?: string
  readonly until?: string
  readonly always?: string
  readonly ignoreField?: readonly string[]
  readonly port?: number
  /** False with `--no-token`. */
  readonly token?: boolean
  readonly positions?: number
  readonly strict?: true
  readonly failover?: 'quick' | 'real'
  readonly client?: GradedClient
  readonly realServer?: string
  readonly allowOutsideSystems?: true
  readonly allowRemoteState?: true
  readonly verbose?: true
  readonly json?: true
  readonly markdown?: true
  readonly junit?: string
  readonly report?: string
}

export const POSITIONS_DEFAULT = 20

/** Throws UserError for a flag or a file that cannot be used. */
export async function planGrade(flags: GradeFlags, io: Io): Promise<ServePlan> {
  const { dialect, standbys, clusters, config, tls, set = [], failover } = flags
  for (const name of ['lag', 'balancer'] as const)
    if (flags[name] !== undefined)
      io.stderr.write(`fourtwelve: --${name} has no effect: each trial sets the lag and the routing\n`)
  const lags = set.filter(([path]) => /^lag(\.|$)/.test(path))
  for (const [path] of lags) io.stderr.write(`fourtwelve: --set ${path} has no effect: each trial sets the lag\n`)
  return planServe(
    {
      ...(dialect === undefined ? {} : { dialect }),
      ...(standbys === undefined ? {} : { standbys }),
      ...(clusters === undefined ? {} : { clusters }),
      ...(config === undefined ? {} : { config }),
      ...(tls === undefined ? {} : { tls }),
      ...(flags.allowRemoteKeys === true ? { allowRemoteKeys: true } : {}),
      set: [
        ...set.filter((one) => !lags.includes(one)),
        RESTORE_SETTING,
        ...convertFlag('switches.failover', failover),
      ],
      rootToken: chooseRootToken(flags),
      lag: '0s',
      storage: 'memory',
      ...listTestFlags(),
    },
    io,
  )
}

export const joinWords = (words: readonly string[]): string => words.map(shellQuote).join(' ')

/** `program` is the user's command as one line for a shell. */
export function writeRepeatCommand(program: string, flags: GradeFlags, trials: readonly TrialName[]): string {
  const { dialect, config, standbys, clusters, rootToken, failover, client, timeout, set = [], tls } = flags
  const time = timeout === undefined ? undefined : formatDuration(milliseconds(timeout))
  const valued = Object.entries({
    dialect,
    config,
    standbys,
    clusters,
    'root-token': rootToken,
    'real-server': flags.realServer,
    failover,
    client,
    timeout: time,
    positions: flags.positions,
    port: flags.port,
    setup: flags.setup,
    until: flags.until,
    always: flags.always,
  })
  const options = [
    ...valued.flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, String(value)])),
    ...set.flatMap(([path, value]) => ['--set', `${path}=${value}`]),
    ...(flags.ignoreField ?? []).flatMap((name) => ['--ignore-field', name]),
    ...(flags.token === false ? ['--no-token'] : []),
    ...(flags.strict === true ? ['--strict'] : []),
    ...(tls === true ? ['--tls'] : []),
    ...(flags.allowRemoteKeys === true ? ['--allow-remote-keys'] : []),
    ...(flags.allowOutsideSystems === true ? ['--allow-outside-systems'] : []),
    ...(flags.allowRemoteState === true ? ['--allow-remote-state'] : []),
  ]
  return `${joinWords(['npx', 'fourtwelve', 'grade', '--only', trials.join(','), ...options])} -- ${program}`
}
