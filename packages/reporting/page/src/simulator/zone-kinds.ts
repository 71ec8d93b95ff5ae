/** Determines what happens to a request on a standby that lacks its token or its write. */

import { CLIENT_PRESETS, type ClientPolicy } from '@fourtwelve/client'
import type { ServerConfig } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import type { ZoneKinds } from '../timeline/marks.ts'

/** The result depends on the server's configuration and on the scenario's first client. */
export function zoneKindsOf({ server, clients }: Scenario): ZoneKinds {
  const preset = CLIENT_PRESETS[clients[0]?.mitigation ?? 'none']
  if (server.dialect === 'openbao') return findOpenBaoZones(server, preset)
  const forwards = preset.forward !== 'never'
  const remembers = preset.index.kind === 'remember'
  return {
    token: server.replication.allow_forwarding_via_token === 'new_token' || forwards ? 'fwd' : 'bad',
    write: forwards ? 'fwd' : remembers ? 'bad' : 'old',
  }
}

function findOpenBaoZones(server: ServerConfig, { index, inconsistent = [] }: ClientPolicy): ZoneKinds {
  const { listener, switches } = server
  const sendsIndex = index.kind === 'remember'
  if (server.disable_performance_standby || (listener.consistency_missing_header_forward && !sendsIndex))
    return { token: 'fwd', write: 'fwd' }
  if (!sendsIndex) return { token: switches.consistent_tokens === 'on' ? 'bad' : 'fwd', write: 'old' }
  const last = inconsistent.at(-1)
  const behavior = last === 'await-state' ? listener.consistency_fallback_behavior : last
  const kind = behavior === 'forward-active-node' ? 'fwd' : 'bad'
  return { token: kind, write: kind }
}
