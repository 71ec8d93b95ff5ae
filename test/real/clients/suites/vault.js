#!/usr/bin/env node
/**
 * `vault` for test suites of clients that start a server themselves. Link it as `vault` into a directory of the PATH.
 * `server` starts one node, in dev mode or uninitialized, where the configuration file says. Other commands go to `bao`.
 * FOURTWELVE_VAULT_VERSION is the version to be: `1.16.3` for the Community edition, `1.18.5+ent` by default.
 */

import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { DEFAULT_SERVER_CONFIG } from '@fourtwelve/protocol'
import { main } from '../../../../packages/fourtwelve/dist/main.js'

const VERSION = process.env.FOURTWELVE_VAULT_VERSION ?? DEFAULT_SERVER_CONFIG.version
const [command = '', ...flags] = process.argv.slice(2)

/** `-name=value` or `-name value`. */
function flag(name) {
  const at = flags.findIndex((given) => given.replace(/^--?/, '').split('=')[0] === name)
  return at < 0 ? undefined : flags[at].includes('=') ? flags[at].slice(flags[at].indexOf('=') + 1) : flags[at + 1]
}

if (/^-*v(?:ersion)?$/.test(command)) console.log(`Vault v${VERSION} (fourtwelve)`)
else if (command === 'server') process.exitCode = await main(['serve', ...serveFlags()])
else if (command === 'operator' && flag('decode') !== undefined) console.log(decodeRootToken())
else process.exitCode = spawnSync('bao', process.argv.slice(2), { stdio: 'inherit' }).status ?? 1

function serveFlags() {
  const file = flag('config')
  const text = file === undefined ? '' : readFileSync(file, 'utf8')
  // In HCL and in JSON.
  const setting = (name) => new RegExp(`^\\s*"?${name}"?\\s*[:=]\\s*"(.*?)"`, 'm').exec(text)?.[1]
  const address = setting('address') ?? flag('dev-listen-address') ?? '127.0.0.1:8200'
  const [host, port] = address.split(':')
  const serve = `--standbys 0 --storage memory --no-history --host ${host} --port ${port} --control-port 0`.split(' ')
  serve.push('--set', `version="${VERSION}"`)
  if (!VERSION.includes('+ent')) serve.push('--set', 'switches.edition=community')
  const certificate = setting('tls_cert_file')
  if (certificate !== undefined) serve.push('--tls-cert', certificate, '--tls-key', setting('tls_key_file'))
  const isDev = flags.some((given) => /^--?dev$/.test(given))
  if (!isDev) return [...serve, '--uninitialized']
  return [...serve, '--root-token', flag('dev-root-token-id') ?? process.env.VAULT_DEV_ROOT_TOKEN_ID ?? 'root']
}

function decodeRootToken() {
  const otp = Buffer.from(flag('otp') ?? '')
  return Buffer.from(Buffer.from(flag('decode') ?? '', 'base64').map((byte, at) => byte ^ (otp[at] ?? 0))).toString()
}
