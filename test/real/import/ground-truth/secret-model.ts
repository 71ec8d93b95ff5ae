/** Predicts what a cluster without lag answers to each request for one secret of KV version 2. */

import type { Workload } from './workloads.ts'

export type Step = Exclude<Workload['change'] | Workload['next'], 'grant' | 'revoke' | 'token-role'>

export interface Secret {
  /** The version is 0 if the secret has no data, and null if it has no metadata either. */
  readonly version: number | null
  readonly isReadable: boolean
  readonly label?: string
}

export const NO_SECRET: Secret = { version: null, isReadable: false }

export interface Plan {
  readonly method: string
  readonly path: string
  readonly body?: object
  readonly status: number
  /** Checks the `data` of a response with the status 200. */
  readonly isFresh?: (data) => boolean
  /** The secret is in this state once the request has got `status`. */
  readonly after: Secret
}

/** Each secret is alone in its `folder`, so a listing depends on no other job. `value` is the text to store. */
export function planStep(step: Step, secret: Secret, { mount, folder, value }: Record<string, string>): Plan {
  const { version, isReadable, label } = secret
  const [path, metadata] = [`${mount}/data/${folder}/key`, `${mount}/metadata/${folder}/key`]
  const written = { ...secret, version: (version ?? 0) + 1, isReadable: true }
  const write = { method: 'POST', path, body: { data: { value } }, status: 200, after: written }
  const read = { method: 'GET', status: version === null ? 404 : 200, after: secret }
  switch (step) {
    case 'write':
      return write
    case 'cas':
      return { ...write, body: { ...write.body, options: { cas: version ?? 0 } } }
    case 'patch':
      return { ...write, method: 'PATCH', ...(isReadable ? {} : { status: 404, after: secret }) }
    case 'metadata': {
      const after = { ...secret, version: version ?? 0, label: value }
      return { method: 'POST', path: metadata, body: { custom_metadata: { label: value } }, status: 204, after }
    }
    case 'delete':
      return { method: 'DELETE', path, status: 204, after: { ...secret, isReadable: false } }
    case 'erase':
      return { method: 'DELETE', path: metadata, status: 204, after: NO_SECRET }
    case 'list':
      return { ...read, path: `${mount}/metadata/${folder}/?list=true` }
    case 'read': {
      const isFresh = (data) => data.metadata.version === version && data.metadata.custom_metadata?.label === label
      return { ...read, path, status: isReadable ? 200 : 404, isFresh }
    }
    case 'read-metadata': {
      const isFresh = ({ current_version, custom_metadata, versions }) =>
        current_version === version &&
        custom_metadata?.label === label &&
        (versions[current_version]?.deletion_time === '') === isReadable
      return { ...read, path: metadata, isFresh }
    }
  }
}
