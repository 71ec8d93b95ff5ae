/** Infers from an audit entry whose token was used, and which program sent the request. */

import { recognizeChildToken, recognizeUserAgent, type ProgramName } from '@fourtwelve/client'
import { asObject, asText, type JsonObject } from '@fourtwelve/protocol'
import type { Operation } from './operation.ts'
import { readUserAgent } from './user-agent.ts'

export interface Caller {
  /** The role or the user. A token without one has its display name, or its first policy. */
  readonly role: string
  readonly isBatch: boolean
  /** The TTL of a login's token in seconds, or 0 if it is unknown. */
  readonly ttl: number
  /** `bare-go` is a program that keeps Go's own User-Agent, and shows no other sign of what it is. */
  readonly program: ProgramName | 'bare-go' | null
}

/** The metadata keys under which the various auth methods store a token's role. */
const ROLE_KEYS = ['role_name', 'role', 'username', 'cert_name']

/** An Agent or a Proxy retries like the Go client, which it is built on. */
const SIDECAR = /^(?:Vault|OpenBao) (?:Agent|Proxy)/i

/** Describes the token that a login issues, or else the token of the request. The role's name is not yet sanitized. */
export function readCaller(entry: JsonObject, { action, key }: Operation): Caller {
  const auth = asObject(action === 'login' ? asObject(entry['response'])['auth'] : entry['auth'])
  // Some log pipelines turn numbers into text.
  const ttl = Number(auth['token_ttl'] ?? auth['lease_duration'])
  const tokenRole = action.endsWith('child') ? /^create\/(.+)/.exec(key)?.[1] : undefined
  return {
    role: tokenRole ?? readRole(auth),
    isBatch: auth['token_type'] === 'batch',
    ttl: action === 'login' && Number.isSafeInteger(ttl) && ttl > 0 ? ttl : 0,
    program: recognizeProgram(entry, action),
  }
}

/** Terraform has no User-Agent of its own, but it names the child token that it creates and then uses. */
function recognizeProgram(entry: JsonObject, action: Operation['action']): Caller['program'] {
  const agent = readUserAgent(entry)
  const program = recognizeUserAgent(agent)
  if (agent !== '' && program !== 'go') return program ?? (SIDECAR.test(agent) ? 'go' : null)
  const auth = asObject(action === 'child' ? asObject(entry['response'])['auth'] : entry['auth'])
  return recognizeChildToken(asText(auth['display_name'])) ?? (agent === '' ? null : 'bare-go')
}

function readRole(auth: JsonObject): string {
  const metadata = asObject(auth['metadata'])
  for (const key of ROLE_KEYS) if (asText(metadata[key]) !== '') return asText(metadata[key])
  const shown = asText(auth['display_name']).replace(/^token(?:-|$)/, '')
  const policies = Array.isArray(auth['policies']) ? auth['policies'].map(asText) : []
  return shown || (policies.find((policy) => policy !== 'default') ?? '')
}
