import { recognizeText } from '@fourtwelve/files'
import { readVaultConfig } from '@fourtwelve/files/vault-config'
import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const HCL = `ui = true
storage "raft" {
  path = "/opt/vault"
  performance_multiplier = 1
  ${[1, 2, 3, 4, 5].map((node) => `retry_join { leader_api_addr = "https://vault-${node}" }`).join('\n')}
}
seal "transit" { token = "hunter2" }
max_lease_ttl = "7d"
default_lease_ttl = 0
enable_response_header_hostname = "true"
replication {
  allow_forwarding_via_header = true
  allow_forwarding_via_token = "new_token"
  best_effort_wal_wait_duration = 5
  resolver_discover_servers = true
}`
const JSON_FORM = JSON.stringify({
  ui: true,
  storage: [
    {
      raft: {
        path: '/opt/vault',
        performance_multiplier: '1',
        retry_join: [1, 2, 3, 4, 5].map((node) => ({ leader_api_addr: `https://vault-${node}` })),
      },
    },
  ],
  seal: { transit: { token: 'hunter2' } },
  max_lease_ttl: '168h',
  enable_response_header_hostname: true,
  replication: {
    allow_forwarding_via_header: true,
    allow_forwarding_via_token: 'new_token',
    best_effort_wal_wait_duration: '5s',
    resolver_discover_servers: true,
  },
})

const read = (...texts: string[]) => readVaultConfig(texts.map((text) => ({ path: 'vault.hcl', text })))

test.each([HCL, HCL.replaceAll('\n', '\r\n'), JSON_FORM])('HCL and JSON give the same settings (%#)', (text) => {
  expect(recognizeText(text)).toBe('server-config')
  expect(read(text)).toEqual({
    dialect: 'vault',
    image: null,
    isStorageGuessed: false,
    isSharedStorageReplaced: false,
    lacksRegistration: false,
    replicas: null,
    platform: null,
    activeAddress: null,
    helmKey: null,
    noCluster: null,
    server: {
      election_timeout: '1s',
      max_lease_ttl: '168h',
      enable_response_header_hostname: true,
      replication: {
        allow_forwarding_via_header: true,
        allow_forwarding_via_token: 'new_token',
        best_effort_wal_wait_duration: '5s',
      },
    },
    storage: 'raft',
    standbys: 4,
    ignored: ['ui', 'storage.path', 'seal', 'replication.resolver_discover_servers'],
    warnings: [],
  })
})

test.each([
  ['each node lists all three', ['abc', 'abc', 'abc'], 2],
  ['each node lists the other four', ['bcde', 'acde', 'abde'], 4],
  ['each file lists one node', ['a', 'b', 'c'], 2],
  ['each node lists the same one', ['a', 'a', 'a'], null],
])('the standbys are counted once if %s', (_, files, standbys) => {
  const write = (nodes: string) => nodes.replaceAll(/./g, 'retry_join { leader_api_addr = "https://$&" }\n')
  const config = readVaultConfig(
    files.map((nodes, at) => ({ path: `${at}.hcl`, text: `storage "raft" {\n${write(nodes)}}` })),
  )
  expect(config.standbys).toBe(standbys)
})

test('the unused settings of retry_join are listed as ignored', () => {
  expect(read('storage "raft" { retry_join { auto_join = "provider=gce" } }').ignored).toEqual([
    'storage.retry_join.auto_join',
  ])
})

test('later files add to earlier ones, and what is not simulated is said', () => {
  expect(read('storage "consul" {}', 'disable_performance_standby = true\ndisable_clustering = true')).toMatchObject({
    server: { switches: { storage: 'consul' }, disable_performance_standby: true },
    warnings: ['disable_clustering bears on standbys, but is not simulated.'],
  })
})

test.each(['disable_standby_reads = true', 'audit "file" "log" { options { file_path = "stdout" } }'])(
  '%s shows that the server is OpenBao',
  (text) => expect(read('storage "raft" {}', text).dialect).toBe('openbao'),
)

test.each([
  ['ui = true\nmax_lease_ttl = "soon"', 'vault.hcl:2: max_lease_ttl: must be a duration'],
  [
    'replication {\n allow_forwarding_via_token = "yes"\n}',
    'vault.hcl:2: replication.allow_forwarding_via_token: must',
  ],
  ['storage "raft" {', 'vault.hcl: invalid HCL: At 1:'],
  ['{\n"storage": {}\n"ui": true}', 'vault.hcl:3: invalid JSON'],
])('%j is refused with its place', (text, message) => {
  expect(() => read(text)).toThrow(message)
})

test('no scenario is taken for a file of Vault', () => {
  const folder = new URL('../../../../scenarios/', import.meta.url)
  const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'))
  expect(names.filter((name) => recognizeText(readFileSync(new URL(name, folder), 'utf8')) !== null)).toEqual([])
})

test.each([
  ['deep lists', `a = ${'['.repeat(1_000)}`, 'At 1:105: nesting deeper than 100 levels'],
  ['a mistake in deep lists', `a = ${'['.repeat(90)}1 2`, 'invalid HCL: At 1:97: error parsing list'],
  ['words without end', 'word '.repeat(10_000), 'expected start of object'],
  ['a long name', `${'a '.repeat(300)}{ b = 1 }`, 'a.hcl:1: the name of a setting'],
  ['deep JSON', `${'{"a":'.repeat(1_000)}1${'}'.repeat(1_000)}`, 'limit of 500 characters'],
  ['a huge file', 'a = 1\n'.repeat(200_000), 'limit of 1048576 characters'],
])('refuses %s in a short line', (_, text, error) => {
  const readIt = () => readVaultConfig([{ path: 'a.hcl', text }])
  expect(readIt).toThrow(error)
  expect(readIt).toThrow(/^.{1,250}$/)
})

test.each([
  ['service_registration "kubernetes" {}', 'kubernetes'],
  ['storage "raft" { retry_join { auto_join = "provider=k8s namespace=vault" } }', 'kubernetes'],
  ['storage "raft" { retry_join { auto_join = "provider=aws tag_key=a tag_value=b" } }', 'aws'],
  ['seal "awskms" {}', null],
])('%s tells the platform %s', (text, platform) => expect(read(text).platform).toBe(platform))
