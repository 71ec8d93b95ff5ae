/** Expands `repeat` on a request, and the group `{ repeat: N, steps: [...] }`. */

import { sumBy } from '@fourtwelve/protocol'
import { problem } from '../problems/problem.ts'
import { readRows, type Report, type Row } from './rows.ts'

/** The maximum number of entries that the repeats of one list give together. */
const REPEATED_ROWS_MAX = 10_000

const countRepeats = ({ value }: Row): number => Number(value['repeat'] ?? 1)

const listMembers = ({ value, path }: Row): readonly Row[] | null =>
  value['steps'] === undefined ? null : readRows(value['steps'], [...path, 'steps'])

function countRows(row: Row): number {
  const members = listMembers(row)
  return countRepeats(row) * (members === null ? 1 : sumBy(members, countRows))
}

export function expandRepeats(rows: readonly Row[], report: Report): readonly Row[] {
  const repeated = rows.filter(({ value }) => value['repeat'] !== undefined)
  const total = sumBy(repeated, countRows)
  const [largest] = repeated.toSorted((a, b) => countRows(b) - countRows(a))
  if (largest === undefined || total <= REPEATED_ROWS_MAX) return rows.flatMap((row) => repeatRow(row, report))
  const message = `the repeats give ${total} steps, but the limit is ${REPEATED_ROWS_MAX}: lower \`repeat\`, or use a client with an arrival rate`
  report(problem([...largest.path, 'repeat'], message))
  return rows
}

function repeatRow(row: Row, report: Report): readonly Row[] {
  const { repeat, ...value } = row.value
  if (repeat === undefined) return [row]
  const members = listMembers(row)?.flatMap((member) => repeatRow(member, report))
  const first = members === undefined ? [{ ...row, value }] : addNote(members, row)
  const times = countRepeats(row)
  for (const { value: one, path } of times > 1 ? first : [])
    if (one['hand_over'] !== undefined)
      report(problem([...path, 'hand_over'], 'a job hands over only once: move this request out of `repeat`'))
  // Only the first pass needs `after`, because the later requests of a job must see the awaited write anyway.
  const later = first.map((one) => {
    const { after: _, ...rest } = one.value
    return { ...one, value: rest }
  })
  return Array.from({ length: times }, (_, nth) => (nth === 0 ? first : later)).flat()
}

/** Moves the note of a group to its first step, unless that step has a note of its own. */
const addNote = (members: readonly Row[], { value: { note } }: Row): readonly Row[] =>
  members.map((member, at) => (at > 0 || note === undefined ? member : { ...member, value: { note, ...member.value } }))
