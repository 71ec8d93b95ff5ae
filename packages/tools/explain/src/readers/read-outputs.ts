/**
 * Recognizes and explains the pasted output of commands such as `vault operator raft list-peers` and
 * `vault token lookup`.
 */

import { count } from '@fourtwelve/text'

export interface CommandOutput {
  readonly command: string
  readonly facts: readonly string[]
}

/** A command's output is assumed to end within this many characters of the point at which it is recognized. */
const OUTPUT_REACH = 8_000

type Facts = readonly (string | false)[]

/**
 * Returns the value of a field in a command's output. It works for tables, JSON and Python dictionaries, which differ
 * only in their quotes and separators.
 */
const readField = (text: string, key: string): string | undefined =>
  new RegExp(String.raw`(?<![\w-])${key}(?:["']?: {0,40}["']?|[ \t]{1,40}(?=\S))([\w<>/.-]{1,60})`).exec(text)?.[1]

function readPeers(text: string): Facts {
  const rows = [...text.matchAll(/(?:\S[ \t]{1,80}(?:leader|follower)[ \t]{1,80}|"voter": ?)(true|false)\b/g)]
  const voters = rows.filter((row) => row[1] === 'true').length
  const majority = Math.floor(voters / 2) + 1
  return [
    voters > 0 &&
      `It lists ${count(voters, 'voter')}. A write or an election needs ${majority}, so ${voters - majority} may fail.`,
    voters < rows.length &&
      `It lists ${count(rows.length - voters, 'non-voter')}. A new node is a non-voter until autopilot finds it stable.`,
    'It shows neither health nor lag: a dead node stays a follower. `vault operator raft autopilot state` shows both.',
  ]
}

function readAutopilot(text: string): Facts {
  const tolerance = readField(text, '(?<!Optimistic )(?:Failure ?Tolerance|failure_tolerance)')
  const indexes = Array.from(text.matchAll(/(?:Last ?Index|last_index)"?: {0,40}(\d{1,15})/g), (all) => Number(all[1]))
  return [
    /\b[Hh]ealthy"?: {0,40}false/.test(text) &&
      'A node is not healthy: it is silent, too far behind, or in another term than the leader.',
    tolerance !== undefined && `The number of voters that may fail without an outage is ${tolerance}.`,
    indexes.length > 1 &&
      `The last indexes of the nodes differ by up to ${Math.max(...indexes) - Math.min(...indexes)}. Followers ` +
        'report theirs only every few seconds, so that is not an exact measure of the lag.',
  ]
}

const readMembers = (): Facts => [
  'It lists the active node and the standbys that have contacted it lately. Last Echo is the time of that contact, not the lag.',
  'A node that is missing is down or sealed, or does not reach the cluster port of the active node.',
]

function readToken(text: string): Facts {
  const [ttl, uses = '0'] = [readField(text, 'ttl'), readField(text, 'num_uses')]
  const isEndless = /^0s?$/.test(ttl ?? '') && /^(?:<nil>|null|None)$/.test(readField(text, 'expire_time') ?? '')
  const renewable = readField(text, 'renewable(?=[^{]*$)')?.toLowerCase()
  return [
    isEndless && 'The token never expires, so it needs no renewal, and an attempt fails.',
    !isEndless && ttl !== undefined && `The token had a TTL of ${/^\d+$/.test(ttl) ? `${ttl}s` : ttl} left.`,
    !isEndless && renewable === 'false' && 'It cannot be renewed.',
    renewable === 'true' &&
      (readField(text, 'period') === undefined
        ? 'It can be renewed, but not beyond the maximum TTL of its role or mount.'
        : 'It is periodic, so only an explicit_max_ttl limits its renewals.'),
    readField(text, 'type') === 'batch' && 'It is a batch token, which is not stored and never gets a 412.',
    readField(text, 'orphan')?.toLowerCase() === 'false' && 'It has a parent, and ends when that does.',
    /^[1-9]/.test(uses) && `It has a limited number of uses, with ${uses} left.`,
    'A lookup does not show whether a standby has the token yet.',
  ]
}

const readLabels = (text: string): Facts => [
  /-sealed["']?[:=] ?["']?true/.test(text) && 'A pod is labeled as sealed.',
  `${/-active["']?[:=] ?["']?true/.test(text) ? 'A' : 'No'} pod in this text is labeled as active. The active Service selects its pod by that label.`,
  'Each node sets its own labels, so they can be out of date. Ask sys/leader of the node to be sure.',
]

const readReplication = (text: string): Facts => [
  /\bconnection_status["':\s]{1,80}disconnected/.test(text) &&
    'A cluster is disconnected, so the secondary gets no new writes. Check the cluster port, 8201 by default.',
  /\bstate["':\s]{1,80}(?:idle|connecting)\b/.test(text) &&
    'In the states idle and connecting, a secondary receives no writes.',
  /\bknown_secondaries\b/.test(text) &&
    'A primary lists its secondaries, but not their lag. Compare its last_wal with last_remote_wal on each of them.',
  /\bstream-wals\b/.test(text) &&
    'In the state stream-wals, a secondary follows its primary. Compare its last_remote_wal with last_wal there.',
  /\bmerkle-(?:diff|sync)\b/.test(text) &&
    'In the states merkle-diff and merkle-sync, a secondary compares its data with the primary, and is behind.',
]

const READERS: readonly (readonly [command: string, sign: RegExp, read: (text: string) => Facts])[] = [
  [
    'vault operator raft list-peers',
    /\bNode\s{1,80}Address\s{1,80}State\s{1,80}Voter\b|"servers": ?\[(?=[^\]]{0,600}"protocol_version")/,
    readPeers,
  ],
  [
    'vault operator raft autopilot state',
    /\bFailure ?Tolerance"?: |"failure_tolerance":|Last Contact: (?<!(?:Contact|Tolerance):[^]{2,8000})|"last_contact":(?=[^{}]{0,300}"last_term")(?<!(?:last_contact|failure_tolerance)"[^]{2,8000})/,
    readAutopilot,
  ],
  ['vault operator members', /\bHost Name\s{1,80}API Address\s{1,80}Cluster Address\b/, readMembers],
  ['vault token lookup', /\bcreation_ttl\b(?=[^]{0,600}\b(?:display_name|num_uses)\b)/, readToken],
  [
    'vault read sys/replication/status',
    /\b(?:stream-wals|merkle-(?:diff|sync))\b(?<=state["':\s]{1,80}[\w-]{11})|\b(?:known_secondaries|known_primary_cluster_addrs)\b/,
    readReplication,
  ],
  ['service_registration "kubernetes"', /\b(?:vault|openbao)-active["']?[:=] ?["']?(?:true|false)/, readLabels],
]

/**
 * Returns the facts from each command output that is recognized in the text, which must already have had its quoting
 * and escapes removed. If a command's output appears several times, only the first is read. Replication statuses and
 * Kubernetes labels are exceptions, because several of them are read together.
 */
export const readOutputs = (text: string): readonly CommandOutput[] =>
  READERS.flatMap(([command, sign, read]) => {
    const at = text.search(sign)
    if (at < 0) return []
    const rest = text.slice(at, at + OUTPUT_REACH)
    const isWhole = read === readReplication
    const next = isWhole ? -1 : rest.slice(1).search(sign)
    // Include some text before the match, because autopilot prints the cluster's health on the line before it. A
    // replication status can have relevant fields even further back.
    const before = text.slice(Math.max(0, at - (isWhole ? OUTPUT_REACH : read === readAutopilot ? 80 : 0)), at)
    // For Kubernetes labels, read the whole text, because the labels of other pods can be anywhere in it.
    const output = read === readLabels ? text : before + (next < 0 ? rest : rest.slice(0, next))
    const facts = read(output).filter((fact) => fact !== false)
    return facts.length === 0 ? [] : [{ command, facts }]
  })
