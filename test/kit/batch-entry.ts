import type { BatchEntry } from '@fourtwelve/protocol'

/** The entry of a batch token, for tests. */
export const batchEntry = (given: Partial<BatchEntry> = {}): BatchEntry => ({
  parent: '',
  policies: ['default'],
  path: 'auth/token/create',
  meta: {},
  displayName: 'token',
  creationTime: 1_767_225_600,
  ttl: 3600,
  role: '',
  entityId: '',
  boundCidrs: [],
  namespaceId: '',
  ...given,
})
