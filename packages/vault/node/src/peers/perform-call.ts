/** Does the part of a request that only the active node can do. */

import type { ErrorResult } from '@fourtwelve/vault-sdk'
import { lockUser } from '../auth/lockout.ts'
import { ensureIdentity, registerLogin } from '../auth/login.ts'
import { createToken } from '../auth/token/create.ts'
import { storeSecret } from '../leases/issue-secret.ts'
import type { ActiveCall, ActiveResult } from '../messages/active-call.ts'
import type { RequestId } from '../messages/resolved-request.ts'
import { admitWrite, OVERLOADED, OVERLOADED_BY_TOKENS } from '../state/overload.ts'
import type { Turn } from '../state/turn.ts'
import { storeWrapped } from '../wrapping/wrap-response.ts'

/** Counts a call as its request's write. Returns an error if the overload protection rejects the call. */
export function admitCall(turn: Turn, { kind }: ActiveCall): ErrorResult | null {
  if (kind === 'lock-user' || admitWrite(turn)) return null
  return kind === 'create-token' || kind === 'register-login' ? OVERLOADED_BY_TOKENS : OVERLOADED
}

/** Runs only on the active node, for its own requests and for those of standbys. */
export function performCall(turn: Turn, request: RequestId, call: ActiveCall): ActiveResult {
  const overloaded = admitCall(turn, call)
  if (overloaded !== null) return overloaded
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
