/** The tables in docs/bugs-found.md show the stored results. To rewrite them: `npx vitest run test/corpus/table -u` */

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { BUGS, CLIENTS, CORRECT } from './clients/index.js'
import { MISSES } from './misses.ts'
import { isTrial, readResults } from './results.ts'

const PAGE = fileURLToPath(new URL('../../docs/bugs-found.md', import.meta.url))
const TITLES = { grade: '`grade`', strict: '`grade --strict`', simulate: '`simulate`' }
type Tool = keyof typeof TITLES
type Bug = (typeof BUGS)[number]

const RESULTS = { grade: readResults('grade'), strict: readResults('strict'), simulate: readResults('simulate') }
/** A tool gets its column when it has been measured on every client. */
const TOOLS = (['grade', 'strict', 'simulate'] as const).filter((tool) =>
  CLIENTS.every(({ name }) => name in RESULTS[tool]),
)
const HEADINGS = TOOLS.map((tool) => TITLES[tool])

const isFound = (tool: Tool, { name }: Bug): boolean => isTrial(RESULTS[tool][name])

function formatTable(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  return [titles, titles.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('')
}

function formatShare(tool: Tool, bugs: readonly Bug[]): string {
  const found = bugs.filter((bug) => isFound(tool, bug)).length
  return `${found} of ${bugs.length} (${Math.floor((100 * found) / bugs.length)}%)`
}

function formatTotals(): string {
  const visible = BUGS.filter(({ changes }) => changes !== 'file')
  const countFailed = (tool: Tool): number => CORRECT.filter(({ name }) => RESULTS[tool][name] !== 'pass').length
  return formatTable(
    ['', ...HEADINGS],
    [
      ['Bugs found', ...TOOLS.map((tool) => formatShare(tool, BUGS))],
      ['Without the bugs that change only a file', ...TOOLS.map((tool) => formatShare(tool, visible))],
      ['Correct clients that do not pass', ...TOOLS.map((tool) => `${countFailed(tool)} of ${CORRECT.length}`)],
    ],
  )
}

/** The most thorough mode of `grade` needs a reason for a miss, and so does `simulate`. */
function listReasons(bug: Bug): readonly (string | undefined)[] {
  const isGraded = TOOLS.some((tool) => tool !== 'simulate' && isFound(tool, bug))
  const reasons = MISSES[bug.name]
  const isMissedBySimulate = TOOLS.includes('simulate') && !isFound('simulate', bug)
  return [...(isGraded ? [] : [reasons?.grade]), ...(isMissedBySimulate ? [reasons?.simulate] : [])]
}

function formatBug(bug: Bug): readonly string[] {
  const { name, description, source, changes } = bug
  const origin = source.startsWith('https:') ? `[report](${source})` : source
  const cells = TOOLS.map((tool) => {
    if (!isFound(tool, bug)) return '**missed**'
    return tool === 'simulate' ? 'found' : `\`${RESULTS[tool][name]}\``
  })
  return [`\`${name}\`: ${description}`, origin, changes, ...cells, listReasons(bug).join(' ')]
}

function formatCorrect({ name, description }: (typeof CORRECT)[number]): readonly string[] {
  const cells = TOOLS.map((tool) => RESULTS[tool][name]).map((result) => (result === 'pass' ? result : `**${result}**`))
  return [`\`${name}\`: ${description}`, ...cells]
}

const TABLES: Readonly<Record<string, string>> = {
  totals: formatTotals(),
  bugs: formatTable(['Bug', 'Source', 'Changes', ...HEADINGS, 'Why it is missed'], BUGS.map(formatBug)),
  correct: formatTable(['Client', ...HEADINGS], CORRECT.map(formatCorrect)),
}

test('misses.ts explains every miss', () => {
  expect(BUGS.filter((bug) => listReasons(bug).includes(undefined)).map(({ name }) => name)).toEqual([])
})

test('the page shows the stored results', async () => {
  const page = readFileSync(PAGE, 'utf8').replaceAll(
    /(<!-- measured: (totals|bugs|correct) -->\n)[^]*?(?=<!-- measured: end -->)/g,
    (_, start: string, name: string) => `${start}${TABLES[name]}`,
  )
  await expect(page).toMatchFileSnapshot(PAGE)
})
