/** What a request meets on a standby that lacks its token or its write. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import type { Scenario } from '@fourtwelve/scenario'
import type { ZoneKinds } from '../loom/marks.ts'

/** What happens where something is missing: the servers and the first client decide. */
export function zoneKindsOf({ server, clients }: Scenario): ZoneKinds {
  const preset = CLIENT_PRESETS[clients[0]?.mitigation ?? 'none']
  const forwards = preset.forward !== 'never'
  const remembers = preset.index.kind === 'remember'
  if (server.dialect === 'openbao') {
    const isForwarded =
      forwards ||
      server.disable_performance_standby ||
      (!remembers && server.listener.consistency_missing_header_forward)
    return {
      token: server.switches.consistent_tokens === 'off' || isForwarded ? 'fwd' : 'bad',
      write: isForwarded ? 'fwd' : remembers ? 'bad' : 'old',
    }
  }
  return {
    token: server.replication.allow_forwarding_via_token === 'new_token' || forwards ? 'fwd' : 'bad',
    write: forwards ? 'fwd' : remembers ? 'bad' : 'old',
  }
}
