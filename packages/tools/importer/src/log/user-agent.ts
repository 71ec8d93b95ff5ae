/** Reads the User-Agent header from an audit entry. */

import { asObject, asText, type JsonObject } from '@fourtwelve/protocol'

/** Returns the request's User-Agent, or the empty string if the log lacks the header or has only its hash. */
export function readUserAgent(entry: JsonObject): string {
  const agents = asObject(asObject(entry['request'])['headers'])['user-agent']
  const agent = Array.isArray(agents) ? asText(agents[0]) : ''
  return agent.startsWith('hmac-sha256:') ? '' : agent
}
