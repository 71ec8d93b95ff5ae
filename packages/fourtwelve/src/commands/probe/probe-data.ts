/** What the page of a probe shows. */

import type { ProbeData } from '@fourtwelve/page'
import { describeState, formatMs, formatSeconds, listNextSteps, type ProbeResult } from '@fourtwelve/probe'
import { nameServer } from '@fourtwelve/real-cluster'

export const createProbeData = (result: ProbeResult, savedAs: string | null): ProbeData => ({
  view: 'probe',
  server: nameServer(result),
  period: `${formatSeconds(result.duration_s)} from ${result.started_at.slice(0, 19).replace('T', ' ')} UTC`,
  summary: result.summary,
  durationSeconds: result.duration_s,
  failovers: result.failovers_at_s,
  standbys: result.standbys.map((standby) => ({
    address: standby.address,
    state: describeState(standby, result),
    stuckAt: standby.state === 'never-catches-up' ? (standby.timeline.at(-1)?.at_s ?? 0) : null,
    figures:
      standby.lag_ms === null
        ? []
        : [
            ['samples', standby.samples.toLocaleString('en-US')],
            ...Object.entries({ ...standby.lag_ms }).map(([name, ms]) => [name, formatMs(ms)] as const),
          ],
    medianMs: standby.lag_ms?.p50 ?? 0,
    points: standby.timeline.map(({ at_s: at, mean_ms: mean, max_ms: max }) => ({ at, mean, max })),
  })),
  notes: [...result.notes, ...result.inferred.map((text) => `Inferred: ${text}`)],
  nextSteps: listNextSteps(result, savedAs).map(({ purpose, command }) => ({ purpose, command })),
})
