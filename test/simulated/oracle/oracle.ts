/**
 * Builds and runs `porcupine/main.go`, which checks exported histories with Porcupine, a linearizability checker in Go.
 * Invariant: each test file builds its own binary in tmp/oracle, because test files run in parallel. go.mod pins the
 * version.
 */

import { execFile, spawnSync } from 'node:child_process'
import { promisify } from 'node:util'
import { fileURLToPath } from 'node:url'
import { WAIT_TIMEOUT_MS } from '../../kit/timeouts.ts'

const SOURCE = fileURLToPath(new URL('porcupine', import.meta.url))
const BUILT = fileURLToPath(new URL('../../../tmp/oracle/', import.meta.url))

/** Maximum output in bytes. */
const PRINTED_MAX = 64 * 1024 * 1024

/** Porcupine's verdict on one register of one run. */
export interface Verdict {
  readonly verdict: 'Ok' | 'Illegal' | 'Unknown'
  /** Number of the run in the file, from 1. */
  readonly run: number
  readonly scenario: string
  readonly seed: number
  readonly key: string
  readonly operations: number
}

interface OracleResult {
  readonly code: number | null
  readonly verdicts: readonly Verdict[]
  readonly error: string
}

/** Why Porcupine cannot run on this machine; null if it can. */
export async function whyNot(): Promise<string | null> {
  try {
    await promisify(execFile)('go', ['version'], { timeout: WAIT_TIMEOUT_MS })
    return null
  } catch {
    return '`go version` does not work on this machine'
  }
}

export interface Oracle {
  build(): Promise<void>
  /** Checks the output of `fourtwelve export`. */
  check(exported: string): OracleResult
}

/** `name` is the name of the test file. */
export function oracleFor(name: string): Oracle {
  const program = `${BUILT}${name}`
  return {
    async build() {
      await promisify(execFile)('go', ['build', '-C', SOURCE, '-o', program, '.'], { timeout: WAIT_TIMEOUT_MS })
    },
    check(exported) {
      const { status, stdout, stderr, error } = spawnSync(program, ['-'], {
        input: exported,
        encoding: 'utf8',
        timeout: WAIT_TIMEOUT_MS,
        maxBuffer: PRINTED_MAX,
      })
      if (error !== undefined) throw error
      return { code: status, verdicts: stdout.split('\n').filter(Boolean).map(readVerdict), error: stderr }
    },
  }
}

function readVerdict(line: string): Verdict {
  const [verdict, run, scenario, seed, key, operations] = line.split('\t')
  if (verdict !== 'Ok' && verdict !== 'Illegal' && verdict !== 'Unknown') throw new Error(`no verdict: ${line}`)
  if (scenario === undefined || key === undefined) throw new Error(`a verdict without its register: ${line}`)
  return { verdict, run: Number(run), scenario, seed: Number(seed), key, operations: Number(operations) }
}
