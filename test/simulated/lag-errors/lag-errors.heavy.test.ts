/** `explain` names lag as a possible cause of each error that a standby of our own node returns because it lags. */

import { explain } from '@fourtwelve/explain'
import { beforeAll, describe, expect, test } from 'vitest'
import { STALE_DATA_ERRORS } from '../../../packages/tools/explain/dist/catalog/stale-data-errors.js'
import { OPERATIONS } from '../../real/differential/registry.ts'
import { extendTimeout } from '../../kit/timeouts.ts'
import { collectLagErrors, type LagError } from './collect.ts'
import { DRAWN, TOURS } from './sequences.ts'

/** The operations that no sequence performs with success, by the reason. */
const NOT_PERFORMED = {
  'They change the state of a node or of the cluster, or need a ceremony or a second cluster.':
    / sys\/(?:init|seal|step-down|generate-recovery-token|rekey\/(?:verify|backup)|storage\/raft\/snapshot(?:-force)?$|replication\/)/,
  'fourtwelve refuses them on every node, or answers without stored data.':
    / sys\/(?:license\/|policies\/[er]gp|quotas\/lease-count|storage\/raft\/snapshot-auto\/|internal\/counters\/requests)/,
  'It needs a WebSocket.': / sys\/events\/subscribe/,
  'They are paths without a name, or paths of KV version 1 in a mount of version 2.':
    / (?:cubbyhole\/|kv\/|secret\/(?:metadata|:path\*)?)$/,
  'They have the handlers of auth/jwt.': / auth\/oidc\//,
}

const ONLY_IN_VAULT = /^POST (?:sys\/(?:renew|revoke)|\S+\/bind-secret-id:).*unsupported path/

/** Only lag causes these errors in a healthy cluster, so `explain` calls lag their usual cause. */
const USUALLY_LAG = new Set(['index-not-present', 'lease-missing'])

const urlOf = ({ path }: LagError): string => `https://vault.example.com:8200/v1/${path}`
const EXCEPTIONS = { 400: 'InvalidRequest', 403: 'Forbidden', 404: 'InvalidPath', 500: 'InternalServerError' }
const FORMATS: Record<string, (error: LagError) => string | null> = {
  'the vault CLI': (error) =>
    `Error making API request.\n\nURL: ${error.method} ${urlOf(error)}\nCode: ${error.status}. Errors:\n\n` +
    error.errors.map((text) => `* ${text}`).join('\n'),
  curl: (error) =>
    `$ curl -i ${urlOf(error)}\nHTTP/2 ${error.status}\ncontent-type: application/json\n\n${JSON.stringify({ errors: error.errors })}`,
  hvac: (error) =>
    error.status in EXCEPTIONS
      ? `hvac.exceptions.${EXCEPTIONS[error.status]}: ${error.errors.join(', ') || 'None'}, on post ${urlOf(error)}`
      : null,
  'the message alone': ({ errors }) => errors.join('\n') || null,
}

function isBlamedOnLag(text: string): boolean {
  const { errors, unrecognized } = explain(text)
  const isRight = ({ name, lag }): boolean => lag === (USUALLY_LAG.has(name) ? 'yes' : 'possibly')
  return errors.length > 0 && errors.every(isRight) && unrecognized.length === 0
}

const collected: Record<string, ReturnType<typeof collectLagErrors>[]> = {}

describe.each(['vault', 'openbao'] as const)('in the dialect %s', (dialect) => {
  beforeAll(() => {
    collected[dialect] = [...TOURS, ...DRAWN].map((one) => collectLagErrors(dialect, one, TOURS.includes(one)))
  }, extendTimeout(300_000))

  test('every request of the tours succeeds on the active node', () => {
    const failed = collected[dialect].slice(0, TOURS.length).flatMap(({ failures }) => failures)
    expect(failed.filter((line) => dialect === 'vault' || !ONLY_IN_VAULT.test(line))).toEqual([])
  })

  test.each(Object.keys(FORMATS))('explain knows each error as %s shows it', (format) => {
    const texts = new Set(
      collected[dialect].flatMap(({ errors }) => errors.flatMap((one) => FORMATS[format](one) ?? [])),
    )
    expect(texts.size).toBeGreaterThan(100)
    const advice = 'Add the text to packages/tools/explain/src/catalog/stale-data-errors.ts'
    expect(
      [...texts].filter((text) => !isBlamedOnLag(text)),
      advice,
    ).toEqual([])
  })

  if (dialect === 'vault')
    test('every registered operation succeeds in a sequence, or is listed with a reason', () => {
      const successes = collected[dialect].flatMap((one) => one.successes)
      const missing = OPERATIONS.filter(
        ({ method, spec }) =>
          !successes.some((one) => one.spec?.operations === spec.operations && one.request.method === method),
      ).map(({ name }) => name)
      const reasons = Object.values(NOT_PERFORMED)
      const advice = 'Add a step to test/simulated/lag-errors/changes.ts'
      expect(
        missing.filter((name) => !reasons.some((listed) => listed.test(name))),
        advice,
      ).toEqual([])
      expect(reasons.filter((listed) => !missing.some((name) => listed.test(name)))).toEqual([])
    })
})

/** Splits a pattern at each `|` that is outside of parentheses. */
function listAlternatives({ source }: RegExp): readonly string[] {
  const alternatives = ['']
  let depth = 0
  for (const [token] of source.matchAll(/\\.|\[[^\]]*\]|./g)) {
    depth += Number(token === '(') - Number(token === ')')
    if (token === '|' && depth === 0) alternatives.push('')
    else alternatives[alternatives.length - 1] += token
  }
  return alternatives
}

test('a lagging standby has returned each wording that explain attributes to stale data', () => {
  const texts = Object.values(collected).flatMap((all) =>
    all.flatMap(({ errors }) => errors.flatMap((one) => one.errors)),
  )
  const wordings = STALE_DATA_ERRORS.flatMap(({ pattern }) => listAlternatives(pattern))
  expect(wordings.filter((wording) => !texts.some((text) => new RegExp(wording).test(text)))).toEqual([])
})
