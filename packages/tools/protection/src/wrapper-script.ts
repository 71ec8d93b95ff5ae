/**
 * Defines the shell scripts that wrap Terraform and Vault, and the format in which they report a call.
 *
 * Before a call that can write files, the script creates an empty file in `answers`, and writes the call to a file of
 * the same name in `requests`. It then waits for a line in the first file: `COPIED`, `REPORT_END`, or the reason for a
 * refusal. After `REPORT_END`, it sends a second request when the program has ended, with `ENDED` in the name.
 */

import { shellQuote } from '@fourtwelve/text'
import { AGENT_SUBCOMMANDS, AGENT_VARIABLES, findAgentCall, type AgentCall } from './agent-calls.ts'
import { findTerraformCall, STATE_CHANGES, type TerraformCall } from './terraform-calls.ts'
import type { ProgramCall } from './user-commands.ts'

interface WrapperSettings {
  /** The wrapper's name, such as `tofu`. */
  readonly name: string
  /** The wrapper's entry in `PATH`. */
  readonly directory: string
  /** The program that had the wrapper's name when the wrapper was written. */
  readonly program: string
  readonly shell: string
  readonly sleep: string
  readonly requests: string
  readonly answers: string
}

export const COPIED: string = 'copied'
export const REPORT_END: string = 'copied-report-end'
export const ENDED: string = '-ended'
const WAIT_SECONDS_MAX = 30
const POLLS_PER_SECOND = 20
/** How long the script waits although it cannot find our process, which a sandbox may hide. */
const UNSEEN_SECONDS_MAX = 2
/** The script reports these variables besides the workspace, because they affect which files a call writes. */
const VARIABLES = [
  'TF_DATA_DIR',
  'TF_CLI_ARGS',
  ...['apply', 'destroy', 'import', 'init', 'refresh', 'taint', 'untaint'].map((name) => `TF_CLI_ARGS_${name}`),
]
/** `prepare_call` returns this status after the answer `REPORT_END`. */
const MUST_REPORT_END = 4
/** How long a signal to a group or a tree of processes may take to end the guard, which also polls at this interval. */
const GUARD_SECONDS = 0.2
/** Every field of a reported call ends with a zero byte, and every call ends with this field. */
const END_OF_CALL = 'fourtwelve:end'

/** The script's functions run in a subshell, so that their variables do not reach the program. */
export const formatTerraformWrapper = (settings: WrapperSettings): string => `#!${settings.shell}
${formatRequestCopies(settings)}
${formatPrepareCall(settings)}
${formatRunAndReport(settings)}
fourtwelve_run=exec
(prepare_call "$@") </dev/null
case $? in
  0) ;;
  ${MUST_REPORT_END}) fourtwelve_run=run_and_report ;;
  *) exit 1 ;;
esac
# A plain "init" migrates a state only after a question, and fails if it cannot ask.
for fourtwelve_word in "$@" $TF_CLI_ARGS; do case $fourtwelve_word in -*) ;; init) export TF_INPUT=0; break ;; *) break ;; esac; done
${formatRunProgram(settings)}
`

/**
 * Returns the script that wraps `vault` or `bao`. It reports only calls of Agent or Proxy, so that others lose no time.
 * The values of `AGENT_VARIABLES` follow the call's arguments.
 */
export const formatVaultWrapper = (settings: WrapperSettings): string => `#!${settings.shell}
${formatRequestCopies(settings)}
prepare_call() {
  chdir= suffix=
  request_copies "$@" ${AGENT_VARIABLES.map((name) => `"$${name}"`).join(' ')} 2>/dev/null
  [ "$answer" = ${COPIED} ] && return
  printf 'fourtwelve: "%s" was not run:\\n  %s\\n' "${settings.name} $1" "$answer" >&2
  return 1
}
case $1 in ${AGENT_SUBCOMMANDS.join(' | ')}) (prepare_call "$@") </dev/null || exit 1 ;; esac
fourtwelve_run=exec
${formatRunProgram(settings)}
`

/** Formats a shell function that reports the call, and sets `answer`. */
const formatRequestCopies = ({ requests, answers, sleep }: WrapperSettings): string => `request_copies() {
  requests=${shellQuote(requests)} answers=${shellQuote(answers)} id=$$$suffix polls=0
  answer="$requests cannot be written"
  # A process ID can be reused, so the name grows until it is new.
  until (set -C; true >"$answers/$id"); do
    [ -e "$answers/$id" ] || return
    id=$id+
  done
  printf '%s\\000' "$(pwd -P)" "$TF_WORKSPACE" ${VARIABLES.map((name) => `"$${name}"`).join(' ')} \\
    \${chdir:+"$chdir"} "$@" ${END_OF_CALL} >"$requests/$id" || return
  until read -r answer <"$answers/$id"; do
    polls=$((polls + 1))
    if [ $polls -gt ${UNSEEN_SECONDS_MAX * POLLS_PER_SECOND} ] && ! kill -0 ${process.pid}; then
      answer='the run of fourtwelve that started this command has ended'
    elif [ $polls -gt ${WAIT_SECONDS_MAX * POLLS_PER_SECOND} ]; then
      answer='fourtwelve (process ${process.pid}) has not answered for ${WAIT_SECONDS_MAX} s'
    else
      ${shellQuote(sleep)} ${1 / POLLS_PER_SECOND} || ${shellQuote(sleep)} 1
      continue
    fi
    # The request is withdrawn, because a call that does not run is no evidence.
    true >"$requests/$id"
    return
  done
}`

const RETURN_IF_COPIED = `case $answer in ${COPIED}) return 0 ;; ${REPORT_END}) return ${MUST_REPORT_END} ;; esac`

/**
 * Formats a shell function that fails if the call must not run as it is. The script classifies the call itself,
 * because that must also work after our process has died.
 */
const formatPrepareCall = ({ name }: WrapperSettings): string => `prepare_call() {
  set -f
  chdir= extra= suffix=
  for word; do case $word in -h | -help | --help) return 0 ;; esac; done
  while :; do
    case $1 in -chdir=*) chdir=$1 ;; -*) ;; *) break ;; esac
    shift
  done
  if [ $# = 0 ]; then set -- $TF_CLI_ARGS; TF_CLI_ARGS=; fi
  case $1 in *' '*) return 0 ;; esac
  # "env" is the old name of "workspace".
  if [ "$1" = env ]; then shift; set -- workspace "$@"; fi
  case "$1 $2" in
    'init '*) extra=$TF_CLI_ARGS_init ;;
    'test '*) TF_CLI_ARGS="$TF_CLI_ARGS $TF_CLI_ARGS_test" ;;
    'state replace-provider') TF_CLI_ARGS="$TF_CLI_ARGS $TF_CLI_ARGS_state_replace_provider" ;;
    *[!a-z\\ ]* | *' '*' '*) ;;
    'state '* | 'workspace '*) eval "TF_CLI_ARGS=\\"\\$TF_CLI_ARGS \\$TF_CLI_ARGS_$1_$2\\"" ;;
  esac
  case "$* $TF_CLI_ARGS $extra" in
    ${STATE_CHANGES.map((pattern) => pattern.replaceAll(' ', '\\ ')).join(' | ')})
      request_copies "$@" 2>/dev/null
      ${RETURN_IF_COPIED}
      printf 'fourtwelve: "%s" was not run:\\n  %s\\n' "${name} $1" "$answer" >&2
      return 1 ;;
    'init '* | 'workspace select '*)
      request_copies "$@" 2>/dev/null
      ${RETURN_IF_COPIED} ;;
  esac
  return 0
}`

/**
 * Formats a shell function that runs the program as a child, and reports its end before the caller can change a file.
 *
 * A guard process kills the program if the wrapper is killed. A signal that has also ended the guard, as Ctrl-C does,
 * has reached the program too. That signal is not forwarded, because Terraform exits without saving at a second one.
 */
const formatRunAndReport = ({ sleep }: WrapperSettings): string => `pause() {
  ${shellQuote(sleep)} ${GUARD_SECONDS} || ${shellQuote(sleep)} 1
}
start_guard() {
  (trap exit INT QUIT TERM HUP; while kill -0 $$; do pause & wait; done; kill -KILL $child) >/dev/null 2>&1 &
  guard=$!
}
forward_signal() {
  pause
  if kill -0 $guard; then kill -$1 $child; else start_guard; fi
  interrupted=1
}
run_and_report() {
  # A background command would otherwise lose its input, and ignore Ctrl-C.
  { true 9<&0; } 2>/dev/null || exec </dev/null
  { (trap - INT QUIT; exec "$@" <&9 9<&-) & } 9<&0
  child=$! interrupted=1
  exec 2>/dev/null
  start_guard
  for signal in INT QUIT TERM HUP; do trap "forward_signal $signal" $signal; done
  while [ -n "$interrupted" ]; do interrupted=; wait $child; status=$?; done
  trap - INT QUIT TERM HUP
  kill -KILL $guard
  chdir= suffix=${ENDED}
  request_copies version
  exit $status
}`

/**
 * Formats the commands that run the next program of the wrapper's name on `PATH`. The wrapper leaves `PATH`, and skips
 * the entries before its own, because a version manager or a shim would otherwise call it again without end.
 */
const formatRunProgram = ({ name, directory, program }: WrapperSettings): string =>
  `fourtwelve_entry=${shellQuote(`${directory}:`)} fourtwelve_program=
case $PATH in *"$fourtwelve_entry"*)
  fourtwelve_program=$(PATH=\${PATH#*"$fourtwelve_entry"}; command -v ${name})
  PATH=\${PATH%%"$fourtwelve_entry"*}\${PATH#*"$fourtwelve_entry"} ;;
esac
[ -n "$fourtwelve_program" ] || fourtwelve_program=${shellQuote(program)}
$fourtwelve_run "$fourtwelve_program" "$@"`

/** Parses the calls that wrappers have reported. A call that is still being written is left out. */
export function parseReports(text: string): readonly ProgramCall[] {
  const records = text.split(`\0${END_OF_CALL}\0`).slice(0, -1)
  return records.map((record) => {
    const [directory = '', workspace, ...fields] = record.split('\0')
    const env = { ...Object.fromEntries(VARIABLES.map((name, at) => [name, fields[at]])), TF_WORKSPACE: workspace }
    return { words: fields.slice(VARIABLES.length), directory, env, followsPath: true }
  })
}

/** Converts a wrapper's report to a call of Terraform. The program's name is added, because a report lacks it. */
export const toTerraformCall = (report: ProgramCall): TerraformCall | null =>
  findTerraformCall({ ...report, words: ['terraform', ...report.words] })

/** Converts a wrapper's report to a call of Agent or Proxy. Returns null for a call of Terraform. */
export function toAgentCall(report: ProgramCall): AgentCall | null {
  if (!AGENT_SUBCOMMANDS.includes(report.words[0] ?? '')) return null
  const values = report.words.slice(-AGENT_VARIABLES.length)
  const env = Object.fromEntries(AGENT_VARIABLES.map((name, at) => [name, values[at]]))
  return findAgentCall({ ...report, words: ['vault', ...report.words.slice(0, -values.length)], env })
}
