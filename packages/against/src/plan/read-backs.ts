/** Finds the reads of a job's own writes for which no response of a real server tells whether the value is old. */

import type { RequestTemplate } from '@fourtwelve/scenario'
import type { SandboxedRequest } from '../sandbox/state.ts'

export interface MovedTemplate {
  readonly template: RequestTemplate
  readonly moved: SandboxedRequest
}

/** Whether a read returns exactly what was written. */
export const returnsWrites = ({ mount, path }: SandboxedRequest): boolean =>
  path.startsWith('cubbyhole/') || (mount?.type === 'kv1' && !path.startsWith('sys/'))

/** A deletion returns no version, and a 404 may have none. */
const haveVersions = (write: RequestTemplate, { template, moved: { mount, path } }: MovedTemplate): boolean =>
  mount?.type === 'kv2' &&
  path.startsWith(`${mount.path}/data/`) &&
  write.method !== 'DELETE' &&
  template.expect?.status.includes(404) !== true

/** Returns their paths, as the flow has them. */
export const listUnjudgedReads = (flow: readonly MovedTemplate[]): readonly string[] =>
  flow.flatMap((read, at) => {
    const { method, path } = read.template
    const write = flow
      .slice(0, at)
      .findLast(({ template }) => template.path === path && template.method !== 'GET' && template.method !== 'LIST')
    if (method !== 'GET' || write === undefined) return []
    return returnsWrites(read.moved) || haveVersions(write.template, read) ? [] : path
  })
