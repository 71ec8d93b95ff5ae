/** The report of `grade`: the result of each trial, and below it the requests, the fix and the command to repeat it. */

import {
  buildGradeGrid,
  describeDifference,
  describeOmitted,
  describeResult,
  listBaselineHints,
  GRID_MARKS,
  listGradeRemarks,
  listLagNotes,
  listRequestCells,
  REQUEST_TITLES,
  describeTrial,
  writeGradeHeadline,
  type GradedTrial,
  type GradeFix,
  type GradeGrid,
  type GradeReport,
} from '@fourtwelve/report'
import type { JSX } from 'preact'
import { Bar } from '../frame/bar.tsx'
import { CodeBlock } from '../frame/copy.tsx'
import type { App } from '../frame/come-alive.ts'

export interface GradeData {
  readonly view: 'grade'
  readonly report: GradeReport
}

export const createGradeApp = ({ report }: GradeData): App => ({
  view: <GradeView report={report} />,
  start: () => undefined,
})

const COLORS = { pass: 'ok', fail: 'bad', 'not-exercised': 'old' } as const
/** On a phone, the grid shows these symbols in place of words, so that all trials fit. */
const SYMBOLS = { pass: '✓', fail: '×', 'not-exercised': '?' } as const

function chooseColor({ result, coverage }: GradedTrial): string {
  if (coverage === 'not-applicable') return ''
  return COLORS[coverage === 'partial' ? 'not-exercised' : result]
}

function GradeView({ report }: { readonly report: GradeReport }): JSX.Element {
  const firstFailure = report.trials.find(({ result }) => result === 'fail')
  const grid = buildGradeGrid(report)
  const hints = listBaselineHints(report).map((hint) => `Hint: ${hint}.`)
  return (
    <>
      <Bar>
        <span>Grade of a client</span>
      </Bar>
      <main class="grade">
        <h1 class="sentence">
          {report.verdict === 'inconclusive' ? <b class="old">UNKNOWN </b> : null}
          {writeGradeHeadline(report)}
        </h1>
        <p class="explanation">
          <code>{report.command}</code>
        </p>
        {[...listGradeRemarks(report), ...listLagNotes(report), ...hints].map((note) => (
          <p key={note}>{note}</p>
        ))}
        {grid === null ? null : <Grid grid={grid} />}
        {report.trials.map((trial) => (
          <details key={trial.name} open={trial === firstFailure}>
            <summary>
              <b>{trial.name}</b> <span class={`badge ${chooseColor(trial)}`}>{describeResult(trial)}</span>{' '}
              <span>{trial.reason}</span>
            </summary>
            <TrialDetails trial={trial} dialect={report.dialect} />
          </details>
        ))}
      </main>
    </>
  )
}

const Grid = ({ grid: { trials, rows, legend } }: { readonly grid: GradeGrid }): JSX.Element => (
  <section class="clients positions" tabIndex={0} aria-label="Each request in each trial">
    <table>
      <caption>{legend}</caption>
      <thead>
        <tr>
          {['request', ...trials].map((title) => (
            <th key={title}>{title}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ request, results }, row) => (
          <tr key={row}>
            <td>{request}</td>
            {results.map((result, column) => (
              <td key={column}>
                {result === null ? null : (
                  <span class={`badge ${COLORS[result]}`} data-symbol={SYMBOLS[result]}>
                    {GRID_MARKS[result]}
                  </span>
                )}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  </section>
)

const TrialDetails = ({
  trial,
  dialect,
}: { readonly trial: GradedTrial } & Pick<GradeReport, 'dialect'>): JSX.Element => (
  <div>
    <p class="explanation">
      A client passes if it {describeTrial(trial.name, dialect)}. {describeOmitted(trial, trial.requests.length)}
    </p>
    {trial.requests.length === 0 ? null : <Requests trial={trial} />}
    {trial.differences.map((difference) => (
      <p key={difference.text}>{describeDifference(difference)}</p>
    ))}
    {trial.fix === null ? null : <Fix fix={trial.fix} />}
    {trial.result === 'fail' && trial.output !== '' ? (
      <CodeBlock title="The end of its output" text={trial.output} />
    ) : null}
    <CodeBlock title="To repeat this trial" text={trial.repeat} />
  </div>
)

const Requests = ({ trial }: { readonly trial: GradedTrial }): JSX.Element => (
  <section class="clients" tabIndex={0} aria-label={`Requests in ${trial.name}`}>
    <table>
      <thead>
        <tr>
          {REQUEST_TITLES.map((title) => (
            <th key={title}>{title}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {trial.requests.map((request, row) => (
          <tr key={row} class={request.met_fault ? 'met' : undefined}>
            {listRequestCells(request).map((text, column) => (
              <td key={column}>{text}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  </section>
)

const Fix = ({ fix: { advice, lines } }: { readonly fix: GradeFix }): JSX.Element => (
  <>
    <p>
      <b>Fix:</b> {advice}
    </p>
    {lines === null ? null : <CodeBlock title={`In ${lines.where} (tested ${lines.tested})`} text={lines.text} />}
  </>
)
