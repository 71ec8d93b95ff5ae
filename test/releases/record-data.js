// Lets a built release write a data directory and a snapshot, and records how that release answers reads of them.
// Usage: node test/releases/record-data.js ROOT_OF_THE_RELEASE NAME
import { spawn, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'

const [root, name] = process.argv.slice(2)
const bin = join(root, 'packages/fourtwelve/bin/fourtwelve.js')
const target = join(import.meta.dirname, name, 'data')
const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-record-'))
const isFirst = !execFileSync(process.execPath, [bin, 'serve', '--help']).includes('--data-dir')
const flags = ['serve', '--port', '0', '--json', '--root-token', 'root', isFirst ? '--data' : '--data-dir', folder]
const child = spawn(process.execPath, [bin, ...flags], { stdio: ['ignore', 'pipe', 'inherit'] })
process.on('exit', () => child.kill('SIGKILL'))
const { addresses, control } = JSON.parse(String((await once(child.stdout, 'data'))[0]))

let active = addresses.n0
const send = (method, path, body, token = 'root') =>
  fetch(`${active}/v1/${path}`, {
    method,
    headers: { 'X-Vault-Token': token },
    ...(body && { body: JSON.stringify(body) }),
  })
async function requireOk(response) {
  const text = await response.text()
  if (!response.ok) throw new Error(`${response.url}: ${text}`)
  return text === '' ? {} : JSON.parse(text)
}
const write = async (...request) => requireOk(await send('POST', ...request))
const order = async (verb, body) =>
  requireOk(await fetch(`${control}/${verb}`, { method: 'POST', body: JSON.stringify(body) }))

/** Nothing may expire while the files are kept as tests. */
const CENTURY = '876000h'
const config = { default_lease_ttl: CENTURY, max_lease_ttl: CENTURY }
await write('sys/mounts/auth/token/tune', config)
await write('sys/policies/acl/app', {
  policy: 'path "secret/data/app" { capabilities = ["read"] }\npath "auth/token/create" { capabilities = ["update"] }',
})
await write('sys/mounts/a%7Cb', { type: 'kv' })
await write('sys/mounts/here', { type: 'kv', local: true })
await write('sys/auth/people', { type: 'userpass', local: true, config })
await write('auth/people/users/ci', { password: 'pw', policies: ['app'], ttl: CENTURY })
await write('auth/people/users/new', { password: 'pw', token_policies: ['app'] })
await write('a%7Cb/x', JSON.parse('{"text":"ü€😀","list":[64,100,2.5,null],"__proto__":{"saltedId":65}}'))
await write('here/user/x', { older: 'kept' })
await write('secret/config', { max_versions: 7 })
const create = async (body, parent) =>
  (await write('auth/token/create', { policies: ['app'], ...body }, parent)).auth.client_token
const tokens = { earlierEpoch: await create({}) }
// This puts everything so far into a checkpoint. The rest is in the log.
await order('promote', {})
for (const color of ['red', 'green', 'blue']) await write('secret/data/app', { data: { color } })
await write('secret/delete/app', { versions: [2] })
tokens.parent = await create({ meta: { a: 'b' } })
tokens.child = await create({}, tokens.parent)
tokens.batch = await create({ type: 'batch', meta: { a: 'b' } }, tokens.parent)
tokens.orphanBatch = await create({ type: 'batch', no_parent: true })
tokens.revoked = await create({})
tokens.login = (await write('auth/people/login/CI', { password: 'pw' })).auth.client_token
const limited = await create({ num_uses: 5 })
await write('cubbyhole/mine', { a: 'b' }, tokens.parent)
if (!isFirst) {
  await write('sys/namespaces/team', {})
  await write('team/sys/mounts/kv', { type: 'kv' })
  await write('team/kv/x', { a: 'b' })
  await write('sys/auth/approle', { type: 'approle' })
  await write('auth/approle/role/ci', { token_policies: ['app'] })
  await write('identity/group', { name: 'ops', policies: ['app'] })
}

// The first node misses the last writes, so a migration must not take its word.
await order('kill', { node: 'n0' })
for (let tries = 0; tries < 300 && active === addresses.n0; tries++, await sleep(100))
  for (const address of [addresses.n1, addresses.n2]) if ((await fetch(`${address}/v1/sys/health`)).ok) active = address
await write('auth/token/revoke', { token: tokens.revoked })
await write('secret/data/last', { data: { a: 'b' } })

const paths = `sys/policies/acl/app sys/mounts/here/tune auth/people/users/ci auth/people/users/new a%7Cb/x here/user/x
  secret/config secret/data/app secret/data/app?version=1 secret/data/app?version=2 secret/metadata/app secret/data/last
  secret/metadata?list=true auth/token/accessors?list=true`.split(/\s+/)
if (!isFirst) paths.push('team/kv/x', 'auth/approle/role/ci/role-id', 'identity/group/name/ops')
const reads = []
for (const request of [
  ...paths.map((path) => ({ path })),
  ...Object.values(tokens).flatMap((token) =>
    ['auth/token/lookup-self', 'here/user/x'].map((path) => ({ path, token })),
  ),
  { path: 'cubbyhole/mine', token: tokens.parent },
  { path: 'auth/token/lookup', body: { token: limited } },
]) {
  const response = await send(request.body === undefined ? 'GET' : 'POST', request.path, request.body, request.token)
  const { data = {} } = await response.json()
  if (request.path.includes('lookup')) delete data.ttl
  reads.push({ request, status: response.status, data })
}
mkdirSync(target, { recursive: true })
writeFileSync(join(target, 'reads.json.gz'), gzipSync(JSON.stringify({ tokens, reads }, null, 2)))
const snapshot = await send('GET', 'sys/storage/raft/snapshot')
if (snapshot.ok) writeFileSync(join(target, 'snapshot.tar.gz'), Buffer.from(await snapshot.arrayBuffer()))
child.kill()
await once(child, 'exit')
copyFileSync(join(folder, 'cluster.json'), join(target, 'cluster.json'))
for (const node of Object.keys(addresses))
  writeFileSync(join(target, `${node}.mdb.gz`), gzipSync(readFileSync(join(folder, node, 'data.mdb'))))
rmSync(folder, { recursive: true })
