/** Saves and restores the snapshots of a real or a served Vault. */

export interface Access {
  readonly url: string
  readonly token: string
}

const SNAPSHOT = 'sys/storage/raft/snapshot'

export const save = async ({ url, token }: Access): Promise<Uint8Array> =>
  new Uint8Array(await (await fetch(`${url}/v1/${SNAPSHOT}`, { headers: { 'X-Vault-Token': token } })).arrayBuffer())

/** A standby redirects this request, and the `fetch` of Node.js 20 can send bytes again only from a Blob. */
export const restore = ({ url, token }: Access, snapshot: Uint8Array, force: '' | '-force'): Promise<Response> =>
  fetch(`${url}/v1/${SNAPSHOT}${force}`, {
    method: 'POST',
    headers: { 'X-Vault-Token': token },
    body: new Blob([snapshot]),
  })
