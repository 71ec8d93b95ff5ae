/** Selects the files of `npm run test:long`, and records those that pass, so that a second call runs only the rest. */

import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname, join, normalize, relative, sep } from 'node:path'
import type { Reporter, TestModule, Vitest } from 'vitest/node'
import { ROOT } from '../../../packages/fourtwelve/clone/sources.js'
import type { LeftOut } from '../row-samples.ts'
import { filterDependents } from '../setup/dependencies.ts'
import { findKind, TEST_FILES } from '../setup/kinds.ts'

const DIFF_BYTES_MAX = 256 * 1024 * 1024
const LEFT_TO_SEARCH: LeftOut = 'left to search'

/** Returns the path of the record for the current commit. Uncommitted changes and new files select another record. */
function locateRecord(root: string): string {
  const git = (...words: string[]): Buffer => execFileSync('git', words, { cwd: root, maxBuffer: DIFF_BYTES_MAX })
  const changes = createHash('sha256').update(git('diff', '--binary', 'HEAD'))
  for (const file of String(git('ls-files', '-z', '--others', '--exclude-standard')).split('\0'))
    if (file !== '') changes.update(file).update(readFileSync(join(root, file)))
  return join(root, 'tmp/long', `${String(git('rev-parse', 'HEAD')).slice(0, 12)}-${changes.digest('hex').slice(0, 8)}`)
}

/** Lists the files that have tests which CI leaves out. */
export function listLongFiles(): string[] {
  const others = TEST_FILES.filter((file) => ['busy', 'slow', 'alone'].includes(findKind(file)))
  const withLongTests = filterDependents(others, 'test/kit/long-tests.ts')
  const withLongRows = others.filter((file) => readFileSync(join(ROOT, file), 'utf8').includes('searchLongRows('))
  return [...new Set([...withLongTests, ...withLongRows]), ...TEST_FILES.filter((file) => findKind(file) === 'long')]
}

/** Lists those of the files that have not passed yet. */
export function listFilesLeft(files: readonly string[] = listLongFiles(), root: string = ROOT): string[] {
  const record = locateRecord(root)
  const passed = existsSync(record) ? readFileSync(record, 'utf8').split('\n') : []
  return files.filter((file) => !passed.includes(file))
}

/** Records each file as soon as all its tests have passed. A file with a skipped test is not recorded. */
export class PassRecorder implements Reporter {
  private root = ''
  private record = ''
  private vitest: Vitest | null = null

  onInit(vitest: Vitest): void {
    this.vitest = vitest
    this.root = vitest.config.root
    this.record = locateRecord(this.root)
    mkdirSync(dirname(this.record), { recursive: true })
    if (existsSync(this.record))
      vitest.logger.log(`Resuming. To repeat the files that have passed, delete ${relative(this.root, this.record)}`)
  }

  /** A call without any file left passes, so a name that selects no file must be refused. */
  onTestRunStart(left: readonly unknown[]): void {
    for (const name of this.vitest?.filenamePattern ?? [])
      if (!listLongFiles().some((file) => join(this.root, file).includes(normalize(name))))
        throw new Error(
          `No file of test:long has "${name}" in its path. To run all rows of another file, use FOURTWELVE_LONG=1 FOURTWELVE_ROWS=all npx vitest run ${name}`,
        )
    if (left.length === 0) this.vitest?.logger.log('All selected files have already passed.')
  }

  onTestModuleEnd(file: TestModule): void {
    const isWhole = [...file.children.allTests()].every(
      (test) => test.result().state === 'passed' || test.fullName.includes(LEFT_TO_SEARCH),
    )
    if (isWhole && file.state() === 'passed')
      appendFileSync(this.record, `${relative(this.root, file.moduleId).replaceAll(sep, '/')}\n`)
  }
}
