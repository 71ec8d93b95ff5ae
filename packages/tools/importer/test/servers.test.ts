/** The scenario has the version and the edition that the inputs show, and marks what is only a guess. */

import { importFiles } from '@fourtwelve/importer'
import { expect, test } from 'vitest'
import { parse, stringify } from 'yaml'

const probe = (product: string, version: string, enterprise: boolean) =>
  JSON.stringify({ kind: 'fourtwelve-probe', format: 2, product, version, enterprise, standbys: [], lag: null })
const values = (image?: object, raft: object = { enabled: true }) =>
  stringify({ server: { image, ha: { enabled: true, raft } } })
const COMMUNITY = values({ repository: 'hashicorp/vault', tag: '1.19.0' })
const FORWARDING = { version: '1.19.0', disable_performance_standby: true, switches: { edition: 'community' } }
const POSTGRESQL = 'storage "postgresql" { ha_enabled = true }'
const ON_CONSUL = { switches: { storage: 'consul' } }
const SERVICE = 'apiVersion: v1\nkind: Service\n'
const ACCESS_LOG =
  '10.0.0.1 - - [05/Jan/2026:10:00:00 +0000] "GET /v1/auth/token/lookup-self HTTP/1.1" 412 48 "-" "-"\n'

test.each([
  ['a probe', [probe('openbao', '2.6.2', false)], { version: '2.6.2' }, undefined, ''],
  [
    'an old OpenBao',
    [probe('openbao', '2.4.4', false)],
    { version: '2.4.4', disable_standby_reads: true },
    undefined,
    'forward every',
  ],
  ['a version that is none', [probe('openbao', '2.6\nx: y', false)], undefined, undefined, ''],
  ['a probe of Community', [probe('vault', '1.19.0', false)], FORWARDING, undefined, 'probe found Vault Community'],
  ['the image of Community', [COMMUNITY], FORWARDING, undefined, 'The image is Vault Community'],
  ['an image and a probe', [COMMUNITY, probe('vault', '1.18.5+ent', true)], { version: '1.18.5+ent' }, undefined, ''],
  ['an image and a 412', [COMMUNITY, ACCESS_LOG], undefined, undefined, 'contradict'],
  ['Consul', ['storage "consul" {}'], ON_CONSUL, undefined, ''],
  ['PostgreSQL', [POSTGRESQL], ON_CONSUL, ['shared-storage'], 'add --dialect openbao'],
  [
    'OpenBao on PostgreSQL',
    [POSTGRESQL, probe('openbao', '2.7.2', false)],
    { version: '2.7.2' },
    ['shared-storage'],
    'far fewer stale values',
  ],
  ['no image', [values()], undefined, ['edition'], 'The default of the chart is Vault Community'],
  ['no image and no storage', [values(undefined, {})], undefined, ['edition', 'storage'], 'storage is not known'],
  ['no image, but a probe', [values(), probe('vault', '1.18.5+ent', true)], { version: '1.18.5+ent' }, undefined, ''],
  ['a probe and any Service', [probe('openbao', '2.7.2', false), SERVICE], { version: '2.7.2' }, undefined, 'not used'],
])('%s', async (_, texts, server, guessed, warning) => {
  const { text, warnings } = await importFiles(
    texts.map((one, at) => ({ name: `file${at}`, chunks: [Buffer.from(one)] })),
  )
  const scenario = parse(text)
  expect([scenario.server, scenario.guessed]).toEqual([server, guessed])
  expect(warnings.join(' ')).toContain(warning)
  expect(warnings.join(' ')).not.toContain('Edit the scenario')
})

test("the image of Vault says nothing about OpenBao's version", async () => {
  const { server } = await importFiles([{ name: 'a', chunks: [Buffer.from(COMMUNITY)] }], undefined, 'openbao')
  expect(server).toEqual({})
})

test('the log of an ALB shows that each request is routed anew, so no connection stays on a standby', async () => {
  const line = `https 2026-01-05T10:00:00.000000Z app/vault/1 10.0.0.1:1 10.0.0.2:8200 0.001 0.002 0.000 412 412 34 366 "GET https://vault.test:443/v1/auth/token/lookup-self HTTP/1.1" "-" - -\n`
  const { text } = await importFiles([{ name: 'alb.log', chunks: [Buffer.from(line)] }])
  expect(parse(text)).toMatchObject({ platform: 'aws', balancing: 'request' })
})

const importText = (text: string) => importFiles([{ name: 'a', chunks: [Buffer.from(text)] }])
const withConfig = (config: string, replicas = 2) => stringify({ server: { ha: { enabled: true, replicas, config } } })
const withVariables = (server: object, config = 'storage "dynamodb" {}') =>
  stringify({ server: { ...server, ha: { enabled: true, config } } })
const setDynamoDb = (value: unknown) => ({ extraEnvironmentVars: { DYNAMODB_HA_ENABLED: value } })
const manifests = (variable: object) =>
  [
    { kind: 'ConfigMap', data: { 'vault.hcl': 'storage "gcs" {\n  bucket = "b"\n}' } },
    {
      kind: 'StatefulSet',
      spec: { replicas: 3, template: { spec: { containers: [{ name: 'vault', env: [variable] }] } } },
    },
  ]
    .map((resource) => stringify({ apiVersion: 'v1', ...resource }))
    .join('---\n')

test('a storage of an unknown type is not taken for a cluster', async () => {
  await expect(importText(withConfig('storage "postgres" { ha_enabled = true }'))).rejects.toThrow(
    'does not know the storage postgres',
  )
  expect(
    parse((await importText(withConfig('storage "postgres" {}', 1))).text).server?.switches?.storage,
  ).toBeUndefined()
})

test('a later storage block replaces the ha_enabled of an earlier one', async () => {
  const files = [POSTGRESQL, 'storage "postgresql" {}'].map((text, at) => ({
    name: `${at}`,
    chunks: [Buffer.from(text)],
  }))
  await expect(importFiles(files)).rejects.toThrow('no high availability')
})

test.each([
  ...['1', '"True"', '"yes"'].map((value) => [
    withConfig(`storage "postgresql" { ha_enabled = ${value} }`),
    'Set ha_enabled',
  ]),
  [withConfig('storage "mysql" { ha_enabled = "yes" }'), 'Set ha_enabled'],
  [withConfig('storage "pebbledb" {}'), 'own data.*add an ha_storage'],
  [withConfig('storage "S3" {}'), 'add an ha_storage'],
  [withConfig('storage "s3" {}\nha_storage "etcd" {}'), 'Set ha_enabled'],
  [
    withConfig('storage "dynamodb" { ha_enabled = true }').replace(
      'server:',
      'server:\n  extraEnvironmentVars: { DYNAMODB_HA_ENABLED: false }',
    ),
    'Set it to "true"',
  ],
  [withConfig('storage "postgresql" {}'), 'Set ha_enabled'],
  [withConfig('storage "file" { path = "/data" }'), 'add an ha_storage'],
  ['storage "gcs" { ha_enabled = "false" }', 'Set ha_enabled'],
  ['{"storage": {"s3": {"ha_enabled": true}}}', 'add an ha_storage'],
])('servers without high availability get no scenario: %s', async (text, advice) => {
  const message = await importText(text).then(String, (error: Error) => error.message)
  expect(message.replaceAll('\n', ' ')).toMatch(new RegExp(`are no cluster.*${advice}`))
  expect(message.includes('do not state how many')).toBe(!text.includes('replicas'))
  expect(`fourtwelve: ${message}`).not.toMatch(/.{81}/)
})

test.each([
  [withConfig('storage "postgresql" { ha_enabled = "true" }'), false],
  [withConfig('storage "s3" {}\nha_storage "consul" {}'), false],
  [withConfig('storage "zookeeper" {}'), false],
  [withConfig('storage "Raft" {}'), false],
  [withConfig('storage "MySQL" { ha_enabled = 1 }'), false],
  ['{"storage": {"etcd": {"address": "a", "ha_enabled": "T"}}}', false],
  [withVariables(setDynamoDb('true')), false],
  [withVariables(setDynamoDb(''), 'storage "dynamodb" { ha_enabled = true }'), false],
  [withVariables(setDynamoDb('${HA}')), true],
  [withVariables({ extraSecretEnvironmentVars: [{ envName: 'DYNAMODB_HA_ENABLED', secretName: 's' }] }), true],
  [manifests({ name: 'GOOGLE_STORAGE_HA_ENABLED', value: 'true' }), false],
  [manifests({ name: 'GOOGLE_STORAGE_HA_ENABLED', valueFrom: {} }), true],
  [withConfig('storage "s3" {}', 1), false],
  ['storage "file" {}', false],
  [withConfig('storage "mysql" {\n  ha_enabled = "${HA}"\n}'), true],
])('a possible cluster or a single server is imported: %s', async (text, isInDoubt) => {
  expect((await importText(text)).warnings.join(' ').includes('are no cluster')).toBe(isInDoubt)
})

test.each([
  [values(), 'server.ha.raft.config'],
  [withConfig(POSTGRESQL), 'server.ha.config'],
  [withConfig('storage "raft" {}'), 'server.ha.config'],
  [stringify({ server: { standalone: { config: 'storage "file" {}' } } }), 'server.standalone.config'],
  [values(undefined, {}), undefined],
])('the scenario has the key that the chart reads: %s', async (text, key) => {
  expect(parse((await importText(text)).text).helm_key).toBe(key)
})

test.each([
  ['file', 'storage "file" {}', 'vault'],
  ['file', 'storage "file" {}', 'openbao'],
  ['inmem', 'storage "inmem" {}', 'openbao'],
  ['pebbledb', 'storage "pebbledb" {}', undefined],
  ['s3', withConfig('storage "s3" {}', 1), 'vault'],
  ['azure', withConfig('storage "Azure" {}', 1), 'vault'],
] as const)('one server on %s has no standbys: %j, %s', async (storage, config, dialect) => {
  const { text, warnings } = await importFiles([{ name: 'a', chunks: [Buffer.from(config)] }], undefined, dialect)
  expect(warnings.join(' ')).toContain(`The storage ${storage} has no standbys.`)
  expect(parse(text).server?.switches?.storage).toBeUndefined()
})

test('an ha_storage block gives standbys to a storage without high availability', async () => {
  const { text, warnings } = await importText(withConfig('storage "s3" {}\nha_storage "consul" {}'))
  expect(warnings.join(' ')).not.toContain('no standbys')
  expect(parse(text).server).toMatchObject(ON_CONSUL)
})

test('a storage that is only the default of a variable is not said to lack standbys', async () => {
  const config = JSON.stringify('listener "tcp" {}\nstorage "${STORAGE:-s3}" {}')
  const { warnings } = await importText(`kind: ConfigMap\napiVersion: v1\ndata:\n  vault.hcl: ${config}\n`)
  expect(warnings).toContainEqual(expect.stringContaining('The files do not settle that the storage is s3'))
})
