/** Divides `npm run test:long` into parts, and leaves out the slow files that would only repeat CI. */

import { readFileSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { ROOT } from '../../packages/fourtwelve/clone/sources.js'
import { filterDependents, listTests } from './dependencies.ts'

/** A file belongs to the first part whose pattern matches its path. */
const PATTERNS: Readonly<Record<string, RegExp>> = {
  'long-protection': /^packages\/tools\/protection\//,
  'long-corpus': /^test\/corpus\//,
  'long-clients': /^test\/(clients|snippets)\//,
  'long-packaging': /^packages\/fourtwelve\/test\/(packaging|shards)\//,
  'long-busy': /\.(busy|mocks)\.slow\./,
  'long-alone': /\.(alone\.slow|long)\./,
  'long-import': /^(test\/import|packages\/tools\/(importer|probe))\//,
  'long-commands': /^(test\/manual|packages\/(fourtwelve|tools\/grader))\//,
  'long-waiting': /\.slow\./,
}

export const LONG_PARTS: readonly string[] = Object.keys(PATTERNS)

/** Returns the part of each slow or long test file, by its path from the root. A file that repeats CI has no part. */
export function assignLongParts(): ReadonlyMap<string, string | undefined> {
  const tests = listTests().filter((file) => /\.(slow|long)\.test\.ts$/.test(file))
  // Only this kit exports `IS_LONG` and `runs`. Files that import fast-check get new seeds from `property-report.ts`.
  const deeper = new Set(filterDependents(tests, join(ROOT, 'test/kit/random-runs.ts')))
  const goesBeyondCi = (file: string): boolean =>
    file.endsWith('.long.test.ts') || deeper.has(file) || readFileSync(file, 'utf8').includes("'fast-check'")
  return new Map(
    tests.map((file) => {
      const path = relative(ROOT, file).replaceAll(sep, '/')
      return [path, goesBeyondCi(file) ? LONG_PARTS.find((part) => PATTERNS[part]?.test(path)) : undefined]
    }),
  )
}

/** Lists the files that a part does not run. Without a part, it lists the files that no part runs. */
export function listFilesOutside(wanted?: string): readonly string[] {
  if (wanted !== undefined && !LONG_PARTS.includes(wanted))
    throw new Error(`FOURTWELVE_PART is "${wanted}": use one of ${LONG_PARTS.join(', ')}`)
  const selected: readonly (string | undefined)[] = wanted === undefined ? LONG_PARTS : [wanted]
  return [...assignLongParts()].filter(([, part]) => !selected.includes(part)).map(([path]) => path)
}
