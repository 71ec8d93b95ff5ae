/** The data directories that `record-data.js` has kept, and what their releases answered. */

import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { nodeId } from '@fourtwelve/protocol'
import { expect } from 'vitest'
import { createFolder } from '../kit/folders.ts'
import { send } from '../kit/requests.ts'

export const NODES = [0, 1, 2].map((number) => nodeId(number))

export const readRecorded = (release: string, file: string): Buffer =>
  readFileSync(new URL(`${release}/data/${file}`, import.meta.url))

/** The directory is removed after the test. */
export function unpackDataDir(release: string): string {
  const folder = createFolder('fourtwelve-release-')
  writeFileSync(join(folder, 'cluster.json'), readRecorded(release, 'cluster.json'))
  for (const node of NODES) {
    mkdirSync(join(folder, node))
    writeFileSync(join(folder, node, 'data.mdb'), gunzipSync(readRecorded(release, `${node}.mdb.gz`)))
  }
  return folder
}

/** It leaves out the lock files of LMDB, which have no data. */
export const hashFiles = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((file) => file.isFile() && !file.name.endsWith('-lock'))
    .map((file) => join(file.parentPath, file.name))
    .map((path) => `${path} ${createHash('sha256').update(readFileSync(path)).digest('hex')}`)

interface Request {
  readonly path: string
  readonly token?: string | undefined
  readonly body?: object
}

interface Reply {
  readonly status: number
  readonly data: Record<string, unknown>
  readonly auth?: Record<string, unknown>
}

interface Recording {
  readonly tokens: Record<string, string>
  readonly reads: readonly (Reply & { readonly request: Request })[]
}

export const readRecording = (release: string): Recording =>
  JSON.parse(gunzipSync(readRecorded(release, 'reads.json.gz')).toString()) as Recording

export async function findActive(addresses: readonly string[]): Promise<string> {
  for (const address of addresses) if ((await send(address, 'sys/health')).status === 200) return address
  throw new Error('no node is active')
}

export async function expectRecordedReads(release: string, address: string): Promise<void> {
  for (const { request, ...reply } of readRecording(release).reads) {
    const { status, body } = await send(address, request.path, { token: request.token ?? 'root', body: request.body })
    expect.soft({ data: {}, ...body, status }, request.path).toMatchObject(reply)
  }
}
