/** Configuration, roles and logins for pods. The real server has its tokens reviewed by `peer.ts`. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { CERTIFICATE } from '../../../../packages/vault/sdk/test/formats/jose/certificate.ts'
import { createKey, signToken } from '../../../../packages/vault/sdk/test/formats/jose/sign-token.ts'
import { DURATION, fields, FLAG, oneOf, step, type Area } from './area.ts'

/** Outside of a pod, the real server has no certificate of its own. */
const CONFIG: JsonObject = { kubernetes_host: 'http://${peer}', kubernetes_ca_cert: CERTIFICATE }

const MOUNT = 'auth/${run}-kubernetes'
const ROLE = fc.constantFrom('app', 'App', 'none')
const NAMES = fc.constantFrom<JsonObject[string]>('*', 'app-*,web', ['app', '*'], [])

const SETTINGS = fields({
  bound_service_account_names: NAMES,
  bound_service_account_namespaces: NAMES,
  audience: fc.constantFrom('vault', ''),
  alias_name_source: fc.constantFrom('serviceaccount_uid', 'serviceaccount_name', '', 'other'),
  ttl: DURATION,
  token_ttl: DURATION,
  max_ttl: DURATION,
  period: DURATION,
  num_uses: fc.constantFrom(0, 2),
  policies: fc.constantFrom('b,a'),
  token_policies: fc.constantFrom('c'),
  bound_cidrs: fc.constantFrom('127.0.0.1/32'),
})
const FEW = SETTINGS.map((all): JsonObject => Object.fromEntries(Object.entries(all).slice(0, 4)))
const BOUND: JsonObject = { bound_service_account_names: 'app', bound_service_account_namespaces: '*' }

const KEY = createKey('ES256')
const signFor = (name: string, more: JsonObject = {}): string =>
  signToken('ES256', KEY.privateKey, {
    iss: 'k8s',
    aud: ['vault'],
    sub: `system:serviceaccount:prod:${name}`,
    'kubernetes.io': { namespace: 'prod', serviceaccount: { name, uid: `uid-of-${name}` } },
    ...more,
  })
const APP = signFor('app')
const POD = fc.constantFrom(
  APP,
  APP,
  signFor('web'),
  signFor('app', { aud: ['other'] }),
  signFor('app', { exp: 1 }),
  'x',
)
const LOGIN = { token: null, save: { pod: 'auth.client_token', podEntity: 'auth.entity_id' } }

export const kubernetes: Area = {
  name: 'kubernetes',
  paths: { 'auth/kubernetes': MOUNT },
  parameters: { ':name': ['app', 'none'] },
  bodies: { config: CONFIG, ':name': BOUND, login: { role: 'app', jwt: APP } },
  opening: [
    step('POST', 'sys/auth/${run}-kubernetes', { type: 'kubernetes' }),
    step('POST', `${MOUNT}/config`, CONFIG),
    step('POST', `${MOUNT}/role/app`, BOUND),
  ],
  steps: oneOf(
    [6, POD.map((jwt) => step('POST', `${MOUNT}/login`, { role: 'app', jwt }, LOGIN))],
    [
      2,
      fc
        .constantFrom('lookup-self', 'renew-self')
        .map((path) => step('POST', `auth/token/${path}`, {}, { token: 'pod' })),
    ],
    [1, fc.constant(step('GET', 'identity/entity/id/${podEntity}'))],
    [6, fc.tuple(ROLE, FEW).map(([role, body]) => step('POST', `${MOUNT}/role/${role}`, { ...BOUND, ...body }))],
    [2, fc.tuple(ROLE, SETTINGS).map(([role, body]) => step('POST', `${MOUNT}/role/${role}`, body))],
    [6, ROLE.map((role) => step('GET', `${MOUNT}/role/${role}`))],
    [1, ROLE.map((role) => step('DELETE', `${MOUNT}/role/${role}`))],
    [1, fc.constant(step('LIST', `${MOUNT}/role`))],
    [
      2,
      fields({
        kubernetes_host: fc.constantFrom('http://${peer}', ''),
        pem_keys: fc.constantFrom<JsonObject[string]>([], [KEY.publicPem], 'x'),
        issuer: fc.constantFrom('k8s'),
        disable_iss_validation: FLAG,
        disable_local_ca_jwt: FLAG,
        token_reviewer_jwt: fc.constantFrom('x'),
      }).map((body) => step('POST', `${MOUNT}/config`, { ...CONFIG, ...body })),
    ],
    [2, fc.constant(step('GET', `${MOUNT}/config`))],
    [
      2,
      fc
        .constantFrom<JsonObject>({}, { role: 'app' }, { role: 'other', jwt: 'x' })
        .map((body) => step('POST', `${MOUNT}/login`, body, { token: null })),
    ],
  ),
}
