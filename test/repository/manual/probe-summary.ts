/** Summarizes the stored result of `npm run bench:probe` for bench/src/accuracy/README.md. */

import { type Row, type Section } from '@fourtwelve/benchmark/measuring/row'

const COLUMNS = [
  { heading: 'Default', isWriting: false, isFast: false },
  { heading: '`--rate 50`', isWriting: false, isFast: true },
  { heading: '`--write`', isWriting: true, isFast: false },
  { heading: '`--write --rate 50`', isWriting: true, isFast: true },
] as const

function describeCluster(title: string): string {
  const lag = /(\d+) ?ms/.exec(title)?.[1]
  if (lag === undefined) throw new Error(`bench/results/probe.json names no lag in "${title}": run npm run bench:probe`)
  return `${lag} ms, on ${title.includes('OpenBao') ? 'real OpenBao' : '`serve`'}`
}

function formatLargestError(rows: readonly Row[], { isWriting, isFast }: (typeof COLUMNS)[number]): string {
  const errors = rows
    .filter(({ name }) => name.includes('--write') === isWriting && name.includes('--rate 50') === isFast)
    .map(({ value }) => value)
  return errors.length === 0 ? 'not measured' : `${Math.round(Math.max(...errors))} ms`
}

/** Returns a Markdown table with the largest error of the probe's median, for each cluster and each set of flags. */
export function formatProbeSummary(sections: readonly Section[]): string {
  const header = ['Known lag', ...COLUMNS.map(({ heading }) => heading)]
  const body = sections.map(({ title, rows }) => [
    describeCluster(title),
    ...COLUMNS.map((column) => formatLargestError(rows, column)),
  ])
  return [header, header.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |\n`).join('')
}
