/** Compares the ranges of `fuzz FILE` with the lag that the file states. */

import { formatDuration, micros, MICROS_PER_MS, type LinkId } from '@fourtwelve/protocol'
import { findHighestLag, lagOfLink, type LagPlan, type Spikes } from '@fourtwelve/runtime-contract'
import { type Scenario, type Unmet } from '@fourtwelve/scenario'
import { findLagMax, listLinks, type Bounds } from './conditions.ts'

export const findSpikes = ({ default: usual }: LagPlan): Spikes | undefined =>
  usual.kind === 'sampled' && usual.spikes !== null && usual.spikes.add > 0 ? usual.spikes : undefined

/** Adds the file's spikes, and raises each range to the highest lag that `run` tries on its link. */
export function widenBounds(bounds: Bounds, stated: Scenario): Bounds {
  const ends = listLinks(stated).map(([name, link]) => {
    const lag = Math.ceil(findHighestLag(lagOfLink(stated.lag, link)) / MICROS_PER_MS) * MICROS_PER_MS
    return [name, micros(Math.max(bounds.lag.max, lag))] as const
  })
  const max = ends.length === 0 ? bounds.lag.max : micros(Math.min(...ends.map(([, lag]) => lag)))
  const higherLags = Object.fromEntries(ends.filter(([, lag]) => lag > max))
  return { ...bounds, lag: { ...bounds.lag, max }, higherLags, spikes: findSpikes(stated.lag) }
}

/** Lists the lags that the file states but the fuzzer never tries, because they are higher than `bounds` allows. */
export function listDroppedLags(bounds: Bounds, stated: Scenario): readonly Unmet[] {
  const followers = new Map(listLinks(stated).map(([name, link]) => [link, name]))
  // A link that exists only after a failover counts as tried up to the range that all standbys have.
  const links = [...new Set([...followers.keys(), ...stated.lag.links.map(({ link }) => link)])]
  const nameLag = (link: LinkId): readonly string[] => {
    const model = lagOfLink(stated.lag, link)
    const lag = findHighestLag(model)
    if (lag <= findLagMax(bounds, followers.get(link) ?? link)) return []
    return [`its lag of up to ${formatDuration(lag)}${model === stated.lag.default ? '' : ` on ${link}`}`]
  }
  return Array.from(new Set(links.flatMap(nameLag)), (name): Unmet => ({ kind: 'lag', name, occurred: false }))
}
