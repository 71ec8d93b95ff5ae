/** Saves and restores the snapshots of a real or a served Vault. */

import { send } from './requests.ts'

export interface Access {
  readonly url: string
  readonly token: string
}

const SNAPSHOT = 'sys/storage/raft/snapshot'

export const save = async ({ url, token }: Access): Promise<Uint8Array> => (await send(url, SNAPSHOT, { token })).bytes

export const restore = ({ url, token }: Access, snapshot: Uint8Array, force: '' | '-force') =>
  send(url, `${SNAPSHOT}${force}`, { token, body: snapshot })
