/** Defines a write that stands for another job's write. It advances the log, but changes nothing that a job reads. */

import type { FlowRequest } from '@fourtwelve/scenario'

export const OTHER_WRITE: Omit<FlowRequest, 'node' | 'pause'> = {
  method: 'PUT',
  path: 'cubbyhole/other-write',
  query: {},
  body: { by: 'another job' },
  token: { kind: 'root' },
  index: [],
  forward: false,
  inconsistent: [],
  remoteAddress: null,
  save: [],
  expect: null,
  cluster: null,
}
