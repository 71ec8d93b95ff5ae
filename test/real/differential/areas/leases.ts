/** Leases: those of tokens, which every server has. OpenBao needs a database for others. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, oneOf, step, type Area } from './area.ts'

const MOUNT = 'auth/${run}-up'
const USER = fc.constantFrom('ann', 'bob')
const prefixOf = (user: string): string => `${MOUNT}/login/${user}`
const login = (user: string): ReturnType<typeof step> =>
  step('POST', `${MOUNT}/login/${user}`, { password: 'pw' }, { token: null, save: { [user]: 'auth.client_token' } })
/** Lists the leases of a user, and saves the first id. A comparison saves the id only if the user has one lease. */
const list = (user: string): ReturnType<typeof step> =>
  step('LIST', `sys/leases/lookup/${prefixOf(user)}`, undefined, { save: { [`${user}Lease`]: 'data.keys.0' } })

const LEASE_ID = fc.oneof(
  { weight: 8, arbitrary: USER.map((user) => `${prefixOf(user)}/\${${user}Lease}`) },
  { weight: 1, arbitrary: fc.constantFrom('', 'none', 'secret/data/x', `${MOUNT}/login/ann/h1`) },
)
const INCREMENT = DURATION.map((increment): JsonObject => ({ increment }))

const ANN_LEASE = `${prefixOf('ann')}/\${annLease}`

export const leases: Area = {
  name: 'leases',
  paths: { 'sys/leases': 'sys/leases', 'sys/renew': 'sys/renew', 'sys/revoke': 'sys/revoke' },
  parameters: { ':url_lease_id': [ANN_LEASE], ':prefix': [prefixOf('bob')] },
  bodies: {
    renew: { lease_id: ANN_LEASE },
    revoke: { lease_id: ANN_LEASE },
    lookup: { lease_id: ANN_LEASE },
    'sys/leases?': { type: 'irrevocable' },
    'count?': { type: 'irrevocable' },
  },
  opening: [
    step('POST', `sys/${MOUNT}`, { type: 'userpass' }),
    step('POST', `${MOUNT}/users/ann`, { password: 'pw', token_ttl: '1h' }),
    step('POST', `${MOUNT}/users/bob`, { password: 'pw', token_period: '30m' }),
    login('ann'),
    list('ann'),
  ],
  steps: oneOf(
    [3, USER.map(login)],
    [6, USER.map(list)],
    [6, LEASE_ID.map((lease_id) => step('POST', 'sys/leases/lookup', { lease_id }))],
    [
      4,
      fc.tuple(LEASE_ID, INCREMENT).map(([lease_id, body]) => step('POST', 'sys/leases/renew', { lease_id, ...body })),
    ],
    [1, LEASE_ID.map((lease_id) => step('POST', `sys/leases/renew/${lease_id}`))],
    [
      2,
      fc
        .tuple(LEASE_ID, fc.constantFrom<JsonObject>({}, { sync: true }))
        .map(([lease_id, body]) => step('POST', 'sys/leases/revoke', { lease_id, ...body })),
    ],
    [
      1,
      fc
        .tuple(fc.constantFrom('revoke-prefix', 'revoke-force'), USER)
        .map(([kind, user]) => step('POST', `sys/leases/${kind}/${prefixOf(user)}`)),
    ],
    [4, USER.map((token) => step('GET', 'auth/token/lookup-self', undefined, { token }))],
    [2, USER.map((token) => step('POST', 'sys/leases/lookup', { lease_id: 'none' }, { token }))],
    [1, fc.constantFrom('tidy', 'none').map((kind) => step('POST', `sys/leases/${kind}`))],
    [1, fc.constantFrom('GET', 'LIST', 'DELETE').map((method) => step(method, 'sys/leases/renew'))],
  ),
}
