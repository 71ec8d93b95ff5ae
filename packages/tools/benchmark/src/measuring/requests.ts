/** The requests that the benchmarks send. */

import { sendOne, type Request, type Server } from './load.ts'

export const create = (fields: object): Request => ({
  path: 'auth/token/create',
  body: { policies: ['default'], ...fields },
})

export const SERVICE: Request = create({ ttl: '1h' })
export const BATCH: Request = create({ ttl: '1h', type: 'batch' })
export const LOOKUP: Request = { path: 'auth/token/lookup-self', body: null }

export async function withNewToken(server: Server, request: Request): Promise<Server> {
  const { auth } = JSON.parse(await sendOne(server, request)) as { auth: { client_token: string } }
  return { ...server, token: auth.client_token }
}

/** Counts the service tokens of a fourtwelve cluster. Expired tokens count until they are deleted. */
export async function countTokens(server: Server): Promise<number> {
  const text = await sendOne(server, { path: 'sys/internal/counters/tokens', body: null })
  return (JSON.parse(text) as { data: { counters: { service_tokens: { total: number } } } }).data.counters
    .service_tokens.total
}
