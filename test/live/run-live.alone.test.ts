/** `run --live`: the same scenarios and invariants, with real threads and HTTP. */

import { execFile } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { BIN } from '../../packages/fourtwelve/test/start-process.ts'
import { sampleRows } from '../kit/long-tests.ts'

const FOLDER = fileURLToPath(new URL('../../scenarios/', import.meta.url))
const needsExactTimes = (name: string): boolean =>
  /^runtime: simulation\b/m.test(readFileSync(join(FOLDER, name), 'utf8'))
/** One scenario for each mechanism, such as forwarding, elections and a second cluster. */
const IN_CI = ['01', '02', '03', '15', '24', '43']
const runnable = readdirSync(FOLDER).filter((name) => name.endsWith('.yaml') && !needsExactTimes(name))
const others = runnable.filter((name) => !IN_CI.includes(name.slice(0, 2)))
/** CI also runs one of the other scenarios. */
const files = [...runnable.filter((name) => !others.includes(name)), ...sampleRows(others.length, others)]
/** The active node fails in these. How long an election takes depends on the machine, and so does what clients see. */
const WITH_ELECTION = ['22', '23', '24', '29', '30', '31']
const isTimed = (name: string): boolean => WITH_ELECTION.includes(name.slice(0, 2))
/** A machine that stands still for 300 ms misses the moment at which a standby lags. */
const ATTEMPTS_MAX = 5

interface Printed {
  readonly verdict: string
  readonly findings: readonly { readonly code: string; readonly severity: string }[]
  readonly runtime: string
  readonly fingerprint: string | null
  readonly steps: readonly { readonly verdict: string; readonly failures: readonly string[] }[]
  readonly invariants: readonly { readonly name: string; readonly verdict: string }[]
}

/** The command itself, in a process of its own, as a user runs it. */
function runLive(file: string): Promise<{ readonly code: number | null; readonly printed: Printed }> {
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [BIN, 'run', join(FOLDER, file), '--live', '--json'], (error, out, errors) => {
      if (out === '') return reject(new Error(errors))
      resolve({ code: error === null ? 0 : Number(error.code), printed: JSON.parse(out) as Printed })
    })
  })
}

/** A violated invariant throws, so no later attempt can hide it. */
async function runChecked(file: string): ReturnType<typeof runLive> {
  const ran = await runLive(file)
  expect(ran.printed.invariants.filter(({ verdict }) => verdict === 'violated')).toEqual([])
  return ran
}

const listMissedSteps = ({ steps }: Printed): readonly string[] => steps.flatMap(({ failures }) => failures)

describe('run --live', () => {
  test.concurrent.each(files.filter(isTimed))('%s violates no invariant on a live cluster', async (file) => {
    const { printed } = await runChecked(file)
    expect(printed.invariants.filter(({ verdict }) => verdict === 'held')).not.toEqual([])
  })

  // One after the other: a second process that starts holds up the first for longer than a standby lags.
  test.each(files.filter((file) => !isTimed(file)))('%s passes on a live cluster', async (file) => {
    let { code, printed } = await runChecked(file)
    for (let attempt = 1; attempt < ATTEMPTS_MAX && listMissedSteps(printed).length > 0; attempt++) {
      console.info(`${file} is played again: ${listMissedSteps(printed).join('; ')}`)
      ;({ code, printed } = await runChecked(file))
    }
    expect(listMissedSteps(printed)).toEqual([])
    // Only a slow machine may prevent a pass, because tests assert no times.
    const reasons = printed.findings.filter(({ severity }) => severity !== 'note' && severity !== 'warning')
    const isOfMachine = (one) =>
      ['slow-machine', 'overloaded'].includes(one.code) || one.text.includes('This machine was slow')
    expect(reasons.filter((one) => !isOfMachine(one))).toEqual([])
    expect([code, printed.runtime, printed.fingerprint]).toEqual([reasons.length === 0 ? 0 : 2, 'live', null])
  })
})
