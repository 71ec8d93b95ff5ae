/** Joins the results of the files of `run` into the one that decides the exit code. */

import { decideResult, type Result } from '@fourtwelve/checker'
import { describePass, formatResult } from '@fourtwelve/report'
import { count, type TextStyle } from '@fourtwelve/text'
import { exitCodeOfResult } from '../../terminal/exit-codes.ts'
import { formatFilesVerdict } from '../../terminal/files-verdict.ts'
import type { RunFileResult } from './run-file.ts'

/** Joins the findings of all files. If there are several files, each finding begins with the path of its file. */
export const joinResults = (runs: readonly RunFileResult[], files: readonly string[]): Result =>
  decideResult(
    runs.flatMap((one, at) =>
      (one.kind === 'run' ? one.report.result.findings : []).map((finding) =>
        files.length === 1 ? finding : { ...finding, text: `${files[at]}: ${finding.text}` },
      ),
    ),
  )

/** Returns the summary line that ends the output for several files. */
export function summarizeFiles(runs: readonly RunFileResult[], seconds: number, style: TextStyle): string {
  const alone = runs.filter(
    (one) => one.kind === 'run' && one.report.result.findings.some(({ code }) => code === 'not-compared'),
  )
  const remark = alone.length === 0 ? '' : ` (${alone.length} not compared with the baseline)`
  const codes = runs.map((one) => (one.kind === 'run' ? exitCodeOfResult(one.report.result) : one.code))
  return formatFilesVerdict(codes, `${count(runs.length, 'file')} in ${seconds.toFixed(1)}s${remark}: `, style)
}

/** Returns the verdict with its reasons, for the log of a CI step whose Markdown goes to a file. */
export function formatLoggedVerdict(runs: readonly RunFileResult[], result: Result, style: TextStyle): string {
  const [only] = runs
  const passed = runs.length === 1 && only?.kind === 'run' ? describePass(only.report) : null
  if (result.verdict === 'pass' && passed === null) return ''
  return `${formatResult(result, passed ?? '', style).verdict.join('\n')}\n`
}
