/** Handles the links between clusters that a file lists in neither direction. The file's `lag` leaves them at 0s. */

import { asObject, clusterLink, clusterOf, type ClusterName, type JsonValue, type LinkId } from '@fourtwelve/protocol'
import { faultSpec, isDelay, lagOfLink, type LagModel } from '@fourtwelve/runtime-contract'
import { joinWords } from '@fourtwelve/text'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import type { Remark } from '../problems/problem.ts'
import { isOneLag } from '../schema/lag.ts'
import { clusterLinks } from '../schema/names.ts'
import type { Setting } from './set-value.ts'

function listUnlistedLinks({ topology }: Pick<Scenario, 'topology'>, written: JsonValue): readonly LinkId[] {
  const listed = asObject(asObject(asObject(written)['lag'])['links'])
  return clusterLinks(topology).filter(
    (link) => !Object.hasOwn(listed, link) && !Object.hasOwn(listed, link.split('->').toReversed().join('->')),
  )
}

/** Gives the default lag to the unlisted links, as `--lag` and `--set lag=` do. `written` is the file as plain data. */
export function extendDefaultLag<File extends Pick<Scenario, 'lag' | 'topology'>>(
  scenario: File,
  written: JsonValue,
): File {
  const { lag } = scenario
  const unlisted = listUnlistedLinks(scenario, written)
  const links = lag.links.map((row) => (unlisted.includes(row.link) ? { ...row, lag: lag.default } : row))
  return { ...scenario, lag: { ...lag, links } }
}

interface LinkWithoutLag {
  readonly link: LinkId
  readonly secondary: ClusterName
  /** The names of the clients whose jobs use the secondary cluster. */
  readonly users: readonly string[]
}

const isInstant = (model: LagModel): boolean =>
  model.kind === 'sampled' && model.distribution.dist === 'constant' && model.distribution.value === 0

/** Finds the secondaries that jobs use, and whose link has no lag although the file does not ask for that. */
function listLinksWithoutLag(scenario: Scenario, written: JsonValue): readonly LinkWithoutLag[] {
  const { topology, clients, lag, faults, steps } = scenario
  const [primary, ...secondaries] = topology
  const unlisted = listUnlistedLinks(scenario, written)
  const delayed = [...faults, ...steps]
    .flatMap((row) => ('faults' in row ? row.faults : 'fault' in row ? [row.fault] : []))
    .flatMap((fault) =>
      isDelay(fault) && faultSpec(fault.kind).endedBy !== null && 'link' in fault ? [fault.link] : [],
    )
  return secondaries.flatMap(({ name }): readonly LinkWithoutLag[] => {
    const link = clusterLink(primary.name, name)
    const users = clients.filter((client) => listClusters(client).includes(name)).map((client) => client.name)
    const isLeftOut = isInstant(lagOfLink(lag, link)) && unlisted.includes(link) && !delayed.includes(link)
    return isLeftOut && users.length > 0 ? [{ link, secondary: name, users }] : []
  })
}

/**
 * Returns the values of `--set` that give the file's default lag to the links between clusters that have no lag. The
 * list is empty if the default lag is 0.
 */
export function writeLinkSettings(scenario: Scenario, written: JsonValue): readonly Setting[] {
  const { lag: stated } = asObject(written)
  const lag = isOneLag(stated) ? stated : asObject(stated)['default']
  if (isInstant(scenario.lag.default)) return []
  const value = typeof lag === 'string' ? lag : JSON.stringify(lag)
  return listLinksWithoutLag(scenario, written).map(({ link }) => [`lag.links.${link}`, value])
}

export function findLinksWithoutLag(scenario: Scenario, written: JsonValue): readonly Remark[] {
  return listLinksWithoutLag(scenario, written).flatMap(({ link, secondary: name, users }): readonly Remark[] => {
    const message = `jobs of ${joinWords(users)} use the cluster ${name}, but the link ${link} has no lag. List it under \`lag.links\`, as in \`${link}: 500ms\`, or with 0s if that is intended`
    return [
      { path: ['topology', 'clusters', name], at: 'key', message, code: 'link-without-lag', severity: 'inconclusive' },
    ]
  })
}

const listClusters = ({ flow, cluster: usual }: ClientLoad): readonly ClusterName[] =>
  flow.map(({ node, cluster }) => (node === null ? (cluster ?? usual) : clusterOf(node)))
