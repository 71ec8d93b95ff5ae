/** The report of a probe: the answer, the lag of each standby over time, and what to run next. */

import type { JSX } from 'preact'
import { Bar } from '../frame/bar.tsx'
import { CommandBlock } from '../frame/copy.tsx'
import { chooseLagAxis, LagChart } from './lag-chart.tsx'
import type { ProbeData } from './probe-data.ts'

const FLAG = /(?<=^| )(--[a-z]+)/

export function ProbeReportView({ data }: { readonly data: ProbeData }): JSX.Element {
  const axis = chooseLagAxis(data)
  return (
    <>
      <Bar>
        <span>{data.server}</span>
        <span>{data.period}</span>
      </Bar>
      <main class="probe">
        <h1 class="sentence short">{data.summary}</h1>
        {data.notes.map((note) => (
          <p key={note} class="explanation">
            {note.split(FLAG).map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>))}
          </p>
        ))}
        {data.standbys.map((standby) => (
          <section key={standby.address}>
            <header>
              <h2>{standby.address}</h2>
              {standby.state === null ? null : (
                <p class={standby.stuckAt === null ? undefined : 'bad'}>{standby.state}</p>
              )}
              <dl>
                {standby.figures.map(([name, value]) => (
                  <div key={name}>
                    <dt>{name}</dt>
                    <dd>{value}</dd>
                  </div>
                ))}
              </dl>
            </header>
            {standby.points.length === 0 ? null : <LagChart data={data} standby={standby} axis={axis} />}
          </section>
        ))}
        {data.standbys.some(({ points }) => points.length > 0) ? (
          <p class="small">
            A dot is the mean lag of the writes at that time, and its stroke reaches up to the highest. The dashed line
            is the median.
            {data.failovers.length > 0 ? ' An upright line is a failover.' : ''}
            {data.standbys.some(({ stuckAt, points }) => stuckAt !== null && points.length > 0)
              ? ' The writes in a shaded time never arrived.'
              : ''}
            {axis.isLogarithmic ? ' The axis of the lag is logarithmic.' : ''}
          </p>
        ) : null}
        {data.nextSteps.map(({ purpose, command }) => (
          <CommandBlock key={command} title={purpose} text={command} />
        ))}
      </main>
    </>
  )
}
