/** Grades a client of the corpus with the flags that its author would use. */

import type { GradeReport } from '@fourtwelve/report'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { BIN } from '../../../packages/fourtwelve/test/start-process.ts'
import { UNTESTED, type CorpusClient } from './results.ts'

const locate = (path: string): string => fileURLToPath(new URL(path, import.meta.url))
const GRADE = [BIN, 'grade']
const HAS_PASSWORD = 'grep -q new-db-password password'
const HELP = execFileSync(process.execPath, [...GRADE, '--help'], { encoding: 'utf8' })

/** The corpus can be copied into an earlier release to compare the results, so it uses only flags that exist. */
const hasFlag = (flag: string): boolean => HELP.includes(`  ${flag} `)

function listFlags({ output, dialect, getsToken = false, ignoredFields = [] }: CorpusClient): readonly string[] {
  const flags = ['--json', '--config', locate('vault.yaml')]
  if (!getsToken) flags.push('--no-token')
  if (dialect !== undefined) flags.push('--dialect', dialect, '--set', 'replication.allow_forwarding_via_header=false')
  if (output === 'daemon') flags.push('--until', HAS_PASSWORD)
  if (output === 'daemon' && hasFlag('--always')) flags.push('--always', HAS_PASSWORD)
  if (hasFlag('--ignore-field')) flags.push(...ignoredFields.flatMap((field) => ['--ignore-field', field]))
  return flags
}

export interface Grade {
  /** "pass", "inconclusive", "untested", or the first trial that failed. */
  readonly result: string
  readonly reasons: string
}

export async function gradeClient(
  client: CorpusClient,
  flags: readonly string[],
  retries: number = Infinity,
): Promise<Grade> {
  const cwd = mkdtempSync(join(tmpdir(), 'fourtwelve-corpus-'))
  try {
    const program = [process.execPath, locate('clients/main.js'), client.name, String(retries)]
    const child = spawn(process.execPath, [...GRADE, ...listFlags(client), ...flags, '--', ...program], { cwd })
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
    if (out === '') throw new Error(`grade exited with ${child.exitCode}: ${err}`)
    const report = JSON.parse(out) as GradeReport
    const failed = report.trials.filter(({ result }) => result === 'fail')
    if (report.incomplete?.includes('baseline')) return { result: UNTESTED, reasons: report.trials[0]?.untested ?? '' }
    return {
      result: report.result === 'fail' ? (failed[0]?.name ?? 'inconclusive') : report.result,
      reasons: failed.map(({ name, reason }) => `${name}: ${reason}`).join('\n'),
    }
  } finally {
    rmSync(cwd, { recursive: true, force: true })
  }
}
