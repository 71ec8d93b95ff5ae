/** The replication lag of each standby as a table: what the scenario states, and what was measured. */

import {
  describeLag,
  nodesOfTopology,
  statedLag,
  type LagModel,
  type StatedLag,
  lagOfLink,
} from '@fourtwelve/runtime-contract'
import {
  clusterLink,
  clusterOf,
  formatDuration,
  linkId,
  micros,
  nodeId,
  type LinkId,
  type Micros,
  type NodeId,
} from '@fourtwelve/protocol'
import { type MeasuredLag } from '@fourtwelve/scenario'
import { textWidth, wrapText, type TextStyle } from '@fourtwelve/text'
import { fits, textTable, type Column, type Row } from '@fourtwelve/text/table'
import { formatLatency } from './clients-table.ts'
import type { RunReport } from '@fourtwelve/verdict'

export const LAG_PERCENTILES: readonly number[] = [10, 50, 90, 99]

export interface NodeLag {
  /** A standby, or the link from the primary to another cluster. */
  readonly target: NodeId | LinkId
  readonly model: LagModel
  readonly measured: MeasuredLag
}

/** The nodes that have applied writes of the run as standbys, and the clusters that have copied them. */
export function lagsOf({ scenario: { topology, lag }, run }: RunReport): readonly NodeLag[] {
  const lagOf = (target: NodeId | LinkId, link: LinkId): readonly NodeLag[] => {
    const measured = run.measurements.replicationLag.of(target)
    return measured === null ? [] : [{ target, model: lagOfLink(lag, link), measured }]
  }
  const links = topology.flatMap((from) => topology.map((to) => clusterLink(from.name, to.name)))
  return [
    ...nodesOfTopology(topology).flatMap((node) => lagOf(node, linkId(nodeId(0, clusterOf(node)), node))),
    ...links.flatMap((link) => lagOf(link, link)),
  ]
}

/**
 * Formats the table, which is empty if no lag was measured. Stated percentiles follow in parentheses, unless the lag is
 * constant or `raft`. On a narrow terminal, the stated lag is below the row.
 */
export function lagTable(report: RunReport, style: TextStyle): string[] {
  const lags = lagsOf(report)
  if (lags.length === 0) return []
  const hasStated = lags.some(({ model }) => changingLag(model) !== null)
  const columns: readonly Column[] = [
    { title: 'standby', align: 'left' },
    { title: 'stated lag', align: 'left' },
    ...LAG_PERCENTILES.map((percent, at): Column => ({
      title: at > 0 ? `p${percent}` : `measured p${percent}${hasStated ? ' (stated)' : ''}`,
      align: 'right',
    })),
  ]
  const rowOf = ({ target, model, measured }: NodeLag, isNarrow: boolean): Row => {
    const stated = changingLag(model)
    const cells = LAG_PERCENTILES.map((percent) => {
      const text = shortTime(measured.lags.value({ kind: 'percentile', percent }))
      return stated === null ? text : `${text} (${shortTime(stated.quantile(percent / 100))})`
    })
    const below = [...(isNarrow ? [describeLag(model)] : []), ...(stated === null ? [] : slowFalls(measured))]
    return {
      cells: [target, isNarrow ? '' : describeLag(model), ...cells].map((text) => ({ text })),
      below: below.map((text) => ({ text, paint: style.dim })),
    }
  }
  const wide = lags.map((lag) => rowOf(lag, false))
  const rows = fits(columns, wide, style) ? wide : lags.map((lag) => rowOf(lag, true))
  const remarks = new Set(lags.flatMap(({ model }) => remarksOn(model, report.run.ended)))
  return [
    ...textTable(columns, rows, { style, indentAt: 1 }),
    ...[...remarks].flatMap((remark) => wrapText(remark, textWidth(style))).map(style.dim),
  ]
}

/** Returns the distribution of a lag that changes, or null for a constant lag and for `raft`. */
function changingLag(model: LagModel): StatedLag | null {
  const stated = statedLag(model)
  return stated === null || stated.values === 1 ? null : stated
}

function slowFalls({ falls, longestFall }: MeasuredLag): readonly string[] {
  if (longestFall === null) return []
  const { by, at } = longestFall
  const [counted, which] = falls === 1 ? ['once', 'That'] : [`${falls} times`, 'The longest fall']
  return [
    `Entries are applied in order, so the lag fell more slowly than stated (${counted}). ${which} took ${shortTime(by)}, until ${formatLatency(at)}.`,
  ]
}

/** Why a run does not show the lag as it is stated. */
function remarksOn(model: LagModel, ended: Micros): readonly string[] {
  const stated = changingLag(model)
  if (stated === null || model.kind === 'raft') return []
  const { changesEvery, values } = stated
  const [every, whole] = [formatLatency(changesEvery), micros(changesEvery * values)]
  return [
    ...(changesEvery === model.changesEvery
      ? []
      : [
          `The lag changes every ${every}, not ${formatDuration(model.changesEvery)}: it falls by at most 1s per second.`,
        ]),
    ...(ended >= whole
      ? []
      : [`The lag changes every ${every}, so a run needs ${formatLatency(whole)} to show the stated percentiles.`]),
  ]
}

const DIGITS = 3
export const shortTime = (time: number): string => formatDuration(micros(Number(time.toPrecision(DIGITS))))
