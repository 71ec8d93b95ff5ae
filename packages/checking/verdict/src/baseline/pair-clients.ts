/** Finds the client of the baseline that each client is compared with. */

import { isMapping } from '@fourtwelve/protocol'
import { getWrittenName, type ClientLoad, type Scenario } from '@fourtwelve/scenario'

export interface PairedClients {
  /**
   * Maps the name of each client that also exists in the baseline to its name there, which differs after a renaming.
   */
  readonly partners: ReadonlyMap<string, string>
  /**
   * The scenario of the baseline, with renamed clients under their new names. A client's random streams derive from its
   * name, so both scenarios then draw the same numbers.
   */
  readonly renamed: Scenario
  /**
   * The new clients that send all requests of a removed client (`gone`), and so may be edited versions of that client.
   */
  readonly doubtful: readonly { readonly name: string; readonly gone: string }[]
}

export const listClientNames = ({ clients }: Scenario): readonly string[] => [...new Set(clients.map(getWrittenName))]

/** Returns the same text for values that differ only in the order of their keys. */
export const sortedJson = (value: unknown): string =>
  JSON.stringify(value, (_, inner: unknown) =>
    isMapping(inner) ? Object.fromEntries(Object.entries(inner).toSorted(([a], [b]) => (a < b ? -1 : 1))) : inner,
  )

/** Lists the clients with this name in the file. A client that is split among programs has a copy for each program. */
const listCopies = ({ clients }: Scenario, name: string): readonly ClientLoad[] =>
  clients.filter((client) => getWrittenName(client) === name)

const describeWithoutName = (scenario: Scenario, name: string): string =>
  sortedJson(listCopies(scenario, name).map((copy) => ({ ...copy, name: null, sessionName: null })))

const listRequests = (scenario: Scenario, name: string): readonly string[] =>
  listCopies(scenario, name).flatMap(({ flow }) => flow.map(({ method, path }) => `${method} ${path}`))

export function pairClients(before: Scenario, after: Scenario): PairedClients {
  const [earlier, names] = [listClientNames(before), listClientNames(after)]
  const gone = new Set(earlier.filter((name) => !names.includes(name)))
  const partners = new Map<string, string>()
  let { clients } = before
  for (const name of names) {
    const isSame = (other: string): boolean => describeWithoutName(before, other) === describeWithoutName(after, name)
    const partner = earlier.includes(name) ? name : [...gone].find(isSame)
    if (partner === undefined) continue
    partners.set(name, partner)
    if (!gone.delete(partner)) continue
    const [old, copies] = [listCopies(before, partner), listCopies(after, name)]
    clients = clients.map((client) => copies[old.indexOf(client)] ?? client)
  }
  const doubtful = names.flatMap((name) => {
    const requests = partners.has(name) ? [] : listRequests(after, name)
    const similar = [...gone].find((other) => listRequests(before, other).every((one) => requests.includes(one)))
    return similar === undefined ? [] : [{ name, gone: similar }]
  })
  return { partners, renamed: { ...before, clients }, doubtful }
}
