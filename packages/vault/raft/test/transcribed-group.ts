/** A group of nodes that writes down each Raft message as it arrives, except for heartbeats and their responses. */

import { formatDuration, micros, type Micros } from '@fourtwelve/protocol'
import type { Effect, NodeEvent, PeerMessage } from '@fourtwelve/vault-node'
import { BEGINS_AT, NodeGroup } from '../../node/test/node-group.ts'

const LEGEND = `# An entry is written as term/index. Heartbeats and their responses are left out.
# A probe-response can arrive twice, because a follower also sends it unasked.
`

const formatTime = (time: Micros): string => formatDuration(micros(time - BEGINS_AT))

function describeMessage({ kind, ...fields }: PeerMessage): string {
  const formats = {
    commitTime: formatTime,
    entries: (entries) => `[${entries.map(({ term, index }) => `${term}/${index}`).join(' ')}]`,
    terms: (runs) => `[${runs.map(({ term, from }) => `${term}/${from}..`).join(' ')}]`,
    snapshot: ({ term, index }) => `${term}/${index}`,
  }
  const values = Object.entries(fields).map(([name, value]) => `${name}=${(formats[name] ?? JSON.stringify)(value)}`)
  return [kind, ...values].join(' ')
}

export class TranscribedGroup extends NodeGroup {
  /** The transcript begins with the first note, so it lacks the messages with which the group starts. */
  transcript: string | undefined

  note(sentence: string): void {
    this.transcript ??= LEGEND
    this.transcript += `\n# ${sentence}\n`
  }

  override happen(ordinal: number, event: NodeEvent): readonly Effect[] {
    if (this.transcript !== undefined && event.kind === 'message' && !event.message.kind.startsWith('heartbeat'))
      this.transcript += `${formatTime(this.now).padEnd(6)} ${event.from} -> n${ordinal}  ${describeMessage(event.message)}\n`
    return super.happen(ordinal, event)
  }
}
