/** Shows tables of figures, each with its heading and notes. */

import type { FigureTable } from '@fourtwelve/report'
import type { JSX } from 'preact'

/** Maps the result of a comparison with a baseline to the class of its row. */
const MARKS: ReadonlyMap<string | undefined, string> = new Map([
  ['worse', 'bad'],
  ['undecided', 'old'],
])

export const FigureTables = ({ tables }: { readonly tables: readonly FigureTable[] }): JSX.Element => (
  <>
    {tables.map(({ heading, titles, rows, names, notes }) => (
      <section key={heading} class="figure-table">
        <h2>{heading}</h2>
        <div class="clients" tabIndex={0} role="group" aria-label={heading}>
          <table>
            <thead>
              <tr>
                {titles.map((title, at) => (
                  <th key={at} scope="col" class={at < names ? undefined : 'number'}>
                    {title}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map((cells, nth) => (
                <tr key={nth} class={MARKS.get(cells.at(-1))}>
                  {cells.map((cell, at) => (
                    <td key={at} class={at < names ? undefined : 'number'}>
                      {cell}
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
        {notes.map((note) => (
          <p key={note} class="explanation">
            {note}
          </p>
        ))}
      </section>
    ))}
  </>
)
