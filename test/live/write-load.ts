/**
 * Clients that write without pause, and record which writes were acknowledged.
 * Invariant: every acknowledged write is checked after each failure. Other writes may have succeeded or not.
 */

import { send, type Reply } from '../kit/requests.ts'

export interface Acknowledged {
  /** The last acknowledged value at each path of the kv store. A later one that was sent may have replaced it. */
  readonly values: Map<string, number>
  readonly sent: Map<string, number>
  readonly tokens: string[]
}

export const nothingAcknowledged = (): Acknowledged => ({ values: new Map(), sent: new Map(), tokens: [] })

export interface WriteLoad {
  /** Stops sending, and waits for pending requests. */
  stop(): Promise<void>
}

/** Paths that each client writes repeatedly. */
const PATHS_PER_CLIENT = 25
/** How long a client waits after a request without a response: its node may be restarting. */
const AFTER_NO_RESPONSE_MS = 10

/** One client for each address, with numbers that continue from `known`. Every third write is a token. */
export function writeLoad(addresses: readonly string[], known: Acknowledged): WriteLoad {
  let isOver = false
  const client = async (address: string, name: number): Promise<void> => {
    for (let n = 0; !isOver; n++) {
      const hasResponse =
        n % 3 === 2
          ? await makeToken(address, known)
          : await writeValue(address, `c${name}/${n % PATHS_PER_CLIENT}`, known)
      if (!hasResponse) await new Promise((resolve) => setTimeout(resolve, AFTER_NO_RESPONSE_MS))
    }
  }
  const clients = addresses.map(client)
  return {
    async stop() {
      isOver = true
      await Promise.all(clients)
    },
  }
}

async function makeToken(address: string, { tokens }: Acknowledged): Promise<boolean> {
  const made = await send(address, 'auth/token/create', {
    token: 'root',
    body: { policies: ['default'], ttl: '24h' },
  }).catch(() => null)
  if (made?.body.auth !== undefined) tokens.push(made.body.auth.client_token)
  return made !== null
}

async function writeValue(address: string, path: string, { values, sent }: Acknowledged): Promise<boolean> {
  const v = (sent.get(path) ?? 0) + 1
  sent.set(path, v)
  const written = await send(address, `secret/data/${path}`, {
    method: 'PUT',
    token: 'root',
    body: { data: { v } },
  }).catch(() => null)
  if (written?.status === 200) values.set(path, v)
  return written !== null
}

/** The acknowledged values and tokens that a node lacks, with a line for each. */
export async function missingOn(
  address: string,
  known: Acknowledged,
  tokens: readonly string[],
): Promise<readonly string[]> {
  const values = Array.from(known.values, async ([path, acknowledged]) => {
    const read = await send(address, `secret/data/${path}`, { token: 'root' }).catch(() => null)
    const v = read?.body.data?.data?.v ?? 0
    const isThere = v >= acknowledged && v <= (known.sent.get(path) ?? 0)
    return isThere ? [] : [`${path} was acknowledged with ${acknowledged} and is ${v} (${describe(read)})`]
  })
  const works = tokens.map(async (token) => {
    const looked = await send(address, 'auth/token/lookup-self', { token }).catch(() => null)
    return looked?.status === 200 ? [] : [`an acknowledged token returns ${describe(looked)}`]
  })
  return (await Promise.all([...values, ...works])).flat()
}

const describe = (response: Reply | null): string =>
  response === null ? 'no response' : [response.status, ...(response.body.errors ?? [])].join(' ')
