/** Says if the real jobs may ask for the KV version, although the simulated jobs do not. */

import { PROGRAMS } from '@fourtwelve/client'
import {
  applyMitigation,
  findPreflight,
  hasPreflight,
  hasStep,
  leavesReadsToStandbys,
  PREFLIGHT_PATH,
  type Mitigation,
  type Workload,
} from '@fourtwelve/comparison'
import { dialectOf } from '@fourtwelve/protocol'
import type { ClientLoad } from '@fourtwelve/scenario'

/** Returns a sentence for `Scope`, or an empty string if no job may send that request without being simulated so. */
export function describeUntestedPreflight(workload: Workload, best: Mitigation, isBrief: boolean): string {
  const changed = applyMitigation(best, workload) ?? workload
  const { name, program: command } = dialectOf(workload.server)
  // A client of an unknown program counts as the CLI on OpenBao, and on Vault if it retries as the CLI can.
  const maySend = ({ program, mitigation }: ClientLoad): boolean =>
    program === undefined
      ? name === 'openbao' || mitigation in PROGRAMS.cli.snippets
      : PROGRAMS[program].kvPreflight !== undefined
  // The flow of a client from an audit log has all the requests that the real client sent.
  const untested = changed.clients.filter(
    (client) => maySend(client) && !hasPreflight(client) && client.observed === undefined,
  )
  // Brief output omits the remark for a user's file, which lists its own requests. The remark stays if a program is
  // known to send the preflight request, and on OpenBao, whose lagging standbys refuse that request.
  const isGeneral =
    name === 'vault' && workload.isBuiltIn !== true && untested.every((client) => findPreflight(client) === undefined)
  if (untested.length === 0 || (isBrief && isGeneral)) return ''
  const request = `Some programs, such as "${command} kv", first ask ${PREFLIGHT_PATH}. That is not simulated`
  if (mayRefusePreflight(changed, best, workload))
    return `${request}, and a lagging standby ${name === 'openbao' ? 'refuses' : 'may refuse'} it for a new token.`
  return workload.isBuiltIn === true && untested.some(({ program }) => program !== undefined) ? `${request}.` : ''
}

const mayRefusePreflight = (changed: Workload, best: Mitigation, workload: Workload): boolean =>
  hasStep(workload, 'login') &&
  leavesReadsToStandbys(best, workload) &&
  changed.server.replication.allow_forwarding_via_token !== 'new_token' &&
  !best.changes.some(({ losesRevocation }) => losesRevocation)
