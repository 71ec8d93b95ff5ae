/** Shows the user's command, its flags and its output without their secrets. */

import type { Words } from '@fourtwelve/grader/client-process'
import { formatDuration, milliseconds } from '@fourtwelve/protocol'
import { shellQuote, truncate, wrapText } from '@fourtwelve/text'
import { createMask } from '../../../user-command/mask-secrets.ts'
import { listNamedSecrets, listUnnamedSecrets, type SecretSources } from '../../../user-command/secret-sources.ts'
import type { ProgramFlags } from './program-options.ts'

/** Without `--verbose`, the screen shows this many lines of a run's output. */
const OUTPUT_LINES_MAX = 4
const INDENT = '  '

export interface ProgramMask {
  /** The user's command as one line for a shell, without its secrets. */
  readonly program: string
  /** The `bench` command that repeats the benchmark, without its secrets. */
  readonly command: string
  readonly maskText: (text: string) => string
  readonly formatOutput: (output: string, width: number, isVerbose: boolean) => readonly string[]
}

function listFlagWords(flags: ProgramFlags): readonly string[] {
  const { config, setup, dialect, balancer, timeout, jobs, set = [] } = flags
  const valued = Object.entries({
    config,
    setup,
    dialect,
    balancer,
    'root-token': flags.rootToken,
    standbys: flags.standbys?.join(','),
    lags: flags.lags?.map((ms) => `${ms}ms`).join(','),
    mitigation: flags.mitigation?.map(({ name }) => name).join(','),
    jobs,
    timeout: timeout === undefined ? undefined : formatDuration(milliseconds(timeout)),
    baseline: flags.baseline,
  })
  const switches = Object.entries({
    tls: flags.tls,
    'no-token': flags.token === false,
    'allow-remote-keys': flags.allowRemoteKeys,
    'allow-remote-state': flags.allowRemoteState,
    check: flags.check,
    strict: flags.strict,
    verbose: flags.verbose,
  })
  return [
    ...valued.flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, String(value)])),
    ...(flags.tolerance ?? []).flatMap(({ text }) => ['--tolerance', text]),
    ...set.flatMap(([path, value]) => ['--set', `${path}=${value}`]),
    ...switches.flatMap(([name, isOn]) => (isOn === true ? `--${name}` : [])),
  ]
}

export function createProgramMask(words: Words, flags: ProgramFlags, sources: SecretSources): ProgramMask {
  const all = ['fourtwelve', 'bench', ...listFlagWords(flags), '--', ...words]
  const named = listNamedSecrets(sources)
  const { maskWords, maskText } = createMask(all, named)
  const formatWords = (some: readonly string[]): string => maskWords(some).map(shellQuote).join(' ')
  return {
    program: formatWords(words),
    command: formatWords(all),
    maskText,
    formatOutput(output, width, isVerbose) {
      const masked = createMask(all, [named, listUnnamedSecrets(sources)]).maskText(output)
      const lines = masked
        .split(/[\r\n]+/)
        .flatMap((line) => wrapText(line, width - INDENT.length))
        .filter((line) => line.trim() !== '')
      return lines.slice(isVerbose ? 0 : -OUTPUT_LINES_MAX).map((line) => truncate(INDENT + line, width))
    },
  }
}
