/** The table of endings.slow.test.ts: each command, with what it must do when it is cut short. */

import type { ChildProcess } from 'node:child_process'
import { constants, existsSync, openSync, closeSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { until } from '../../../../test/kit/waiting.ts'
import { writeJobs } from '../../../tools/real-run/test/against.ts'
import { FAILS, ONLY_CLIENTS, PASSES } from '../scenarios.ts'

interface Started {
  readonly child: ChildProcess
  /** Its working directory. Results go to `out`, and `tmp` is its TMPDIR. */
  readonly folder: string
  readonly output: { out: string; err: string }
  readonly onFinished: typeof onTestFinished
}

export interface Row {
  /** The arguments, between spaces. `$VAULT` and `$CONTROL` are the addresses of a cluster that must end unchanged. */
  readonly command: string
  /** What the command writes to `out`. */
  readonly files?: readonly string[]
  /** Its exit code if nothing disturbs it. Without one, it meets only signals. */
  readonly code?: number
  /** False if it prints nothing to standard output. */
  readonly prints?: false
  /** Arguments that replace `$LENGTH`: for a run that ends by itself, and for one that waits for a signal. */
  readonly length?: readonly [short: string, long: string]
  /** Resolves when a signal would hit its work. Without it, the command is too short for a signal. */
  readonly untilBusy?: (started: Started) => Promise<unknown>
  /** It meets all four endings in CI, too. */
  readonly meetsAll?: true
  /** After a signal. `signal`: the signal itself ends it. `shell`: 128 plus the signal. The default is 130. */
  readonly interrupted?: number | 'signal' | 'shell'
}

export const INPUTS: Readonly<Record<string, string>> = {
  'passes.yaml': PASSES,
  'fails.yaml': FAILS,
  'short.yaml': writeJobs('200ms'),
  'long.yaml': writeJobs('10m', '5/s'),
  'endless.yaml': ONLY_CLIENTS.replace('duration: 1s', 'duration: 100h'),
  'vault.hcl': 'storage "raft" {}\n',
  'fails.sh': 'exit 7\n',
  'waits.sh': 'echo $$ > pid.new; mv pid.new pid; exec sleep 600\n',
}

/** Polls until the test times out, or the command has ended. */
async function waitWhileRunning({ child, output }: Started, isTrue: () => boolean): Promise<void> {
  await until(() => {
    if (isTrue()) return true
    if (child.exitCode !== null) throw new Error(`it exited with ${child.exitCode}: ${output.err}`)
    return false
  })
}

/** Node itself catches SIGINT and SIGTERM, so the lowest bit, SIGHUP, tells when the command listens. */
const listens = (started: Started) =>
  waitWhileRunning(started, () =>
    /^SigCgt:.*[13579bdf]$/m.test(readFileSync(`/proc/${started.child.pid}/status`, 'utf8')),
  )
const prints = (started: Started) => waitWhileRunning(started, () => started.output.out !== '')
const runsClient = (started: Started) => waitWhileRunning(started, () => existsSync(join(started.folder, 'pid')))
const hasCluster = (started: Started) =>
  waitWhileRunning(started, () => {
    const temporary = join(started.folder, 'tmp')
    return readdirSync(temporary).some((name) => existsSync(join(temporary, name, 'cluster.json')))
  })

/** The pipe stays open and empty, so the command waits in the middle of its input. */
const readsPipe = (started: Started) =>
  waitWhileRunning(started, () => {
    try {
      const pipe = openSync(join(started.folder, 'pipe'), constants.O_WRONLY | constants.O_NONBLOCK)
      started.onFinished(() => closeSync(pipe))
      return true
    } catch {
      return false
    }
  })

async function readReady(started: Started): Promise<{ readonly control: string }> {
  await prints(started)
  return JSON.parse(started.output.out) as { readonly control: string }
}

const performs = (verb: 'restart' | 'reset') => async (started: Started) => {
  const { control } = await readReady(started)
  const post = (path: string, body: object) => send(control, `/${path}`, { body })
  await post('kill', { node: 'n2' })
  post(verb, verb === 'reset' ? {} : { node: 'n2' }).catch(() => undefined)
  // Long enough for it to begin.
  await sleep(30)
}

/** Blocks a node, so that the stop hangs, and repeats the signal as an impatient user does. */
async function hangs(started: Started): Promise<void> {
  await prints(started)
  const file = join(started.folder, 'hang')
  writeFileSync(file, '')
  await waitWhileRunning(started, () => existsSync(`${file}.hangs`))
  const impatient = setInterval(() => started.child.kill('SIGINT'), 500)
  started.onFinished(() => clearInterval(impatient))
}

const reading = (command: string, input: string, more: Partial<Row> = {}): Row => ({
  command,
  length: [input, 'pipe'],
  code: 0,
  untilBusy: readsPipe,
  interrupted: 'signal',
  ...more,
})

const SERVE = 'serve --port 0 --json --ready-file tmp/ready.json'
const RESULTS = '--junit out/a.xml --history out/a.ndjson'
const PAGE = { files: ['a.html'] }

/** `history.ndjson` and `part.json` are results of earlier commands. */
export const ROWS: readonly Row[] = [
  {
    command: `run $LENGTH --trace ${RESULTS} --report out/a.html`,
    length: ['fails.yaml', 'endless.yaml'],
    files: ['a.html', 'a.ndjson', 'a.xml'],
    code: 1,
    untilBusy: prints,
    interrupted: 'signal',
  },
  {
    command: `run --live $LENGTH ${RESULTS}`,
    length: ['fails.yaml passes.yaml', 'long.yaml'],
    files: ['a.ndjson', 'a.xml'],
    code: 1,
    untilBusy: hasCluster,
    meetsAll: true,
  },
  {
    command: 'run $LENGTH --against $VAULT --yes --junit out/a.xml',
    length: ['short.yaml short.yaml', 'long.yaml'],
    files: ['a.xml'],
    code: 0,
    untilBusy: listens,
  },
  { command: 'cleanup $VAULT --yes --rate 100', code: 0 },
  {
    command: 'compare short.yaml --only none --jobs 1 --runs $LENGTH --report out/a.html',
    length: ['1', '1000'],
    ...PAGE,
    code: 0,
    untilBusy: listens,
  },
  { command: 'compare long.yaml --live --only none,go --jobs 1 --report out/a.html', ...PAGE, untilBusy: hasCluster },
  {
    command: 'sweep $LENGTH --only none --over lag=1ms,2ms --jobs 1 --save out/a.json --report out/a.html',
    length: ['short.yaml', 'long.yaml'],
    files: ['a.html', 'a.json'],
    // The jobs miss their own writes even at these lags.
    code: 3,
    untilBusy: listens,
  },
  { command: 'fuzz --for 10m --jobs 1 --out out', untilBusy: listens },
  {
    command: 'fuzz --seeds $LENGTH --jobs 1 --out out --save out/a.json',
    length: ['1..1', '1..100000'],
    files: ['a.json'],
    code: 0,
    untilBusy: listens,
  },
  { command: 'mutants --jobs 1 $LENGTH', length: ['--list', '--out out'], code: 0, untilBusy: listens },
  {
    command: 'probe $VAULT --duration $LENGTH --save out/a.json --report out/a.html',
    length: ['1s', '10m'],
    files: ['a.html', 'a.json'],
    code: 2,
    untilBusy: listens,
  },
  {
    command: 'grade --standbys 0 --junit out/a.xml --report out/a.html -- sh $LENGTH',
    length: ['fails.sh', 'waits.sh'],
    files: ['a.html', 'a.xml'],
    code: 2,
    untilBusy: runsClient,
  },
  {
    command: 'exec --standbys 0 -- sh $LENGTH',
    length: ['fails.sh', 'waits.sh'],
    code: 7,
    prints: false,
    untilBusy: runsClient,
    interrupted: 'shell',
  },
  {
    command: `${SERVE} --standbys 0`,
    code: 0,
    // A terminal and its shell may both forward a signal, which counts as one. Two equal ones might arrive as one.
    untilBusy: (started) => prints(started).then(() => started.child.kill('SIGHUP')),
    interrupted: 0,
  },
  { command: 'ctl history --address $CONTROL', code: 0 },
  reading('import $LENGTH --output out/a.yaml', 'vault.hcl', { files: ['a.yaml'] }),
  reading('check $LENGTH --report out/a.html', 'history.ndjson', PAGE),
  reading('export $LENGTH --output out/a.ndjson', 'history.ndjson', { files: ['a.ndjson'] }),
  reading('merge $LENGTH', 'part.json'),
  reading('playground $LENGTH --out out/a.html', 'short.yaml', PAGE),
  reading('explain $LENGTH', '412'),
  { command: 'token decode hvs.ABCDEFGHIJKLMNOPQRSTUVWX', code: 0 },
  { command: `index decode ${btoa(`v1:9f82e03b-71fb-97a6-9c5a-46fa6715d6e4:1:0:${'65'.repeat(32)}`)}`, code: 0 },
  { command: 'init out/a.yaml', files: ['a.yaml'], code: 0 },
  { command: 'schema', code: 0 },
  { command: 'help', code: 0 },
  {
    command: 'bench $LENGTH --lags 50ms --standbys 1 --out results',
    // The exit code for the table of first reads depends on whether the machine keeps up with their rate.
    length: ['--only capacity --reads 1', '--only first --rate 1 --jobs 20'],
    code: 0,
    untilBusy: (started) => waitWhileRunning(started, () => started.output.err.includes('stage 2')),
  },
]

/** A signal to `serve` at a bad moment. One kind of signal is enough for these. */
export const BAD_MOMENTS: Readonly<Record<string, Row>> = {
  'during a restart': { command: `${SERVE} --standbys 2`, untilBusy: performs('restart'), interrupted: 0 },
  'during a reset': { command: `${SERVE} --standbys 2`, untilBusy: performs('reset'), interrupted: 0 },
  'while a node hangs': { command: `${SERVE} --standbys 1`, untilBusy: hangs },
}
