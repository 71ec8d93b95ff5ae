/**
 * Starts `vault agent` or `vault proxy`, as the first argument says, with SIDECAR_SNIPPET in its configuration.
 * Further arguments are a command, which runs with the sidecar as its VAULT_ADDR. Without them, the sidecar logs in by
 * AppRole, and this program reads and writes through it with that token, without retries of its own.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

const [, , kind, file, ...words] = process.argv
const POLL_MS = 20

const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-sidecar-'))
process.once('SIGTERM', () => process.exit(1))
process.once('exit', () => rmSync(folder, { recursive: true, force: true }))

function save(name, text) {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const probe = createServer().listen(0, '127.0.0.1')
await once(probe, 'listening')
const { port } = probe.address()
await once(probe.close(), 'close')
const address = `http://127.0.0.1:${port}`

const sink = join(folder, 'token')
const autoAuth = `auto_auth {
  method "approle" {
    config = {
      role_id_file_path                   = "${save('role-id', 'app')}"
      secret_id_file_path                 = "${save('secret-id', 'secret')}"
      remove_secret_id_file_after_reading = false
    }
  }
  sink "file" { config = { path = "${sink}" } }
}`
const config = `listener "tcp" {
  address     = "127.0.0.1:${port}"
  tls_disable = true
}
${file === undefined ? autoAuth : ''}
${process.env.SIDECAR_SNIPPET ?? 'api_proxy {}'}`
const sidecar = spawn('vault', [kind, '-config', save('config.hcl', config)], { stdio: 'ignore' })
sidecar.once('exit', (code) => fail(`vault ${kind} exited with ${code}`))
process.once('exit', () => sidecar.kill('SIGKILL'))

function fail(message) {
  process.stderr.write(`${message}\n`)
  process.exit(1)
}

const listens = () =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(Boolean(socket.end())))
    socket.on('error', () => resolve(false))
  })
while (!(await listens())) await sleep(POLL_MS)

if (file !== undefined) {
  const [code] = await once(
    spawn(file, words, { stdio: 'inherit', env: { ...process.env, VAULT_ADDR: address } }),
    'exit',
  )
  process.exit(code ?? 1)
}

async function send(name, color, isWrite) {
  const response = await fetch(`${address}/v1/secret/data/${name}`, {
    headers: { 'X-Vault-Token': readFileSync(sink, 'utf8') },
    ...(isWrite && { method: 'PUT', body: JSON.stringify({ data: { color } }) }),
  })
  const text = await response.text()
  if (!response.ok || !(isWrite || text.includes(color))) fail(`${response.status} ${text}`)
}

while (!existsSync(sink)) await sleep(POLL_MS)
await send('given', 'blue', false)
await send('app', 'green', true)
await send('app', 'green', false)
if (process.env.CLIENT_DONE_FILE === undefined) process.exit(0)
// The sidecar goes on, so that `grade --until` sees it repeat its renewal.
writeFileSync(process.env.CLIENT_DONE_FILE, '')
