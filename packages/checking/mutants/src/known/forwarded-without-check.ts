/** The active node accepts the invalid token of a forwarded request, if it has accepted that token before. */

import type { NodeState } from '@fourtwelve/vault-node'
import { defineMutant, type Mutant } from '../definition/mutant.ts'

interface Request {
  readonly origin: { readonly kind: string }
  readonly http: { readonly token: string | null }
}
interface Authentication {
  readonly kind: string
  readonly status?: number
}
type Authenticate = (turn: { readonly node: NodeState }, request: Request) => Authentication

/** Tokens that each node has accepted once. */
const KNOWN = new WeakMap<NodeState, Map<string, Authentication>>()

export const FORWARDED_WITHOUT_CHECK: Mutant = defineMutant<Authenticate>({
  name: 'forwarded-without-check',
  bug: 'The active node does not check the token of a forwarded request.',
  caughtBy: 'forwarding-safe',
  package: 'vault-node',
  file: 'auth/authenticate',
  replaces: 'authenticate',
  by: (original) => (turn, request) => {
    const { node } = turn
    const token = request.http.token ?? ''
    const decided = original(turn, request)
    const known = KNOWN.get(node) ?? new Map<string, Authentication>()
    KNOWN.set(node, known)
    if (decided.kind === 'accepted') known.set(token, decided)
    const isBelieved = request.origin.kind === 'standby' && decided.kind === 'reject' && decided.status === 403
    return isBelieved ? (known.get(token) ?? decided) : decided
  },
})
