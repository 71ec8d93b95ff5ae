/** Does the part of a request that only the active node can do. */

import { lockUser } from '../auth/lockout.ts'
import { ensureIdentity, registerLogin } from '../auth/login.ts'
import { createToken } from '../auth/token/create.ts'
import { storeSecret } from '../leases/issue-secret.ts'
import type { ActiveCall, ActiveResult } from '../messages/active-call.ts'
import type { RequestId } from '../messages/resolved-request.ts'
import { admitWrite, OVERLOADED, OVERLOADED_BY_TOKENS } from '../state/overload.ts'
import type { Turn } from '../state/turn.ts'
import { storeWrapped } from '../wrapping/wrap-response.ts'

/** Runs only on the active node, for its own requests and for those of standbys. */
export function performCall(turn: Turn, request: RequestId, call: ActiveCall): ActiveResult {
  const isToken = call.kind === 'create-token' || call.kind === 'register-login'
  if (call.kind !== 'lock-user' && !admitWrite(turn)) return isToken ? OVERLOADED_BY_TOKENS : OVERLOADED
  switch (call.kind) {
    case 'create-token':
      return createToken(turn, request, call)
    case 'register-login':
      return registerLogin(turn, request, call.draft)
    case 'ensure-entity':
      return ensureIdentity(turn, request, call)
    case 'issue-secret':
      return storeSecret(turn, request, call.secret)
    case 'wrap-response':
      return storeWrapped(turn, request, call.wrapping)
    case 'lock-user':
      lockUser(turn, request, call)
      return { kind: 'done' }
  }
}
