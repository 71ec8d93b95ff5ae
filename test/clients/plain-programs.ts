/**
 * Programs without retries of their own, which log in over TLS, write a secret and print it. Each puts a snippet of
 * `grade` where the snippet says that it belongs.
 */

import type { Snippet } from '@fourtwelve/client'
import { execFile } from 'node:child_process'
import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { GO, HVAC, VAULT, type Client } from './clients.ts'

export interface PlainProgram {
  readonly name: string
  /** The client whose tools and build the program needs. */
  readonly needs: Client
  readonly flags?: readonly string[]
  /** Matches the line in which the program reports a 500. */
  readonly error: RegExp
  /** Writes the program into `folder`, and returns its command. */
  readonly write: (folder: string, snippet?: Snippet) => readonly string[] | Promise<readonly string[]>
}

function save(folder: string, name: string, text: string): string {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const writePython = (code = ''): string => `import hvac
client = hvac.Client()
${code}
client.auth.userpass.login("ci", "pw")
client.secrets.kv.v2.create_or_update_secret("app", {"color": "green"})
print(client.read("secret/data/app")["data"]["data"])`

const writeCurl = (code = ''): string => String.raw`set -eu
${code}
call() { ${code === '' ? 'curl' : 'vault_curl'} -sSf --cacert "$VAULT_CACERT" "$@"; }
login=$(call -d '{"password":"pw"}' "$VAULT_ADDR/v1/auth/userpass/login/ci")
token=$(echo "$login" | sed 's/.*"client_token":"\([^"]*\).*/\1/')
call -H "X-Vault-Token: $token" -d '{"data":{"color":"green"}}' "$VAULT_ADDR/v1/secret/data/app"
call -H "X-Vault-Token: $token" "$VAULT_ADDR/v1/secret/data/app"`

const writeCli = (code = ''): string => `set -eu
${code}
VAULT_TOKEN=$(vault write -field=token auth/userpass/login/ci password=pw)
export VAULT_TOKEN
vault kv put secret/app color=green
vault kv get -field=color secret/app`

const writeGo = (code = ''): string => `package main
import ("fmt"; "github.com/hashicorp/vault/api")
func must[T any](value T, err error) T { if err != nil { panic(err) }; return value }
func main() {
  cfg := api.DefaultConfig()
  cfg.MaxRetries = 0
  ${code}
  client := must(api.NewClient(cfg))
  client.SetToken(must(client.Logical().WriteBytes("auth/userpass/login/ci", []byte(\`{"password":"pw"}\`))).Auth.ClientToken)
  must(client.Logical().WriteBytes("secret/data/app", []byte(\`{"data":{"color":"green"}}\`)))
  fmt.Println(must(client.Logical().Read("secret/data/app")).Data["data"])
}`

const writeNode = (code = ''): string => `${code}
const headers = {}
async function call(method, path, body) {
  const url = process.env.VAULT_ADDR + '/v1/' + path
  const response = await ${code === '' ? 'fetch' : 'vaultFetch'}(url, { method, headers, body: JSON.stringify(body) })
  if (!response.ok) throw new Error('Vault returned ' + response.status)
  return response.json()
}
headers['X-Vault-Token'] = (await call('POST', 'auth/userpass/login/ci', { password: 'pw' })).auth.client_token
await call('POST', 'secret/data/app', { data: { color: 'green' } })
console.log((await call('GET', 'secret/data/app')).data.data)`

const NODE_WITH_CA = ['sh', '-c', 'NODE_EXTRA_CA_CERTS=$VAULT_CACERT exec "$@"', 'sh', process.execPath]

export const PLAIN_PROGRAMS: readonly PlainProgram[] = [
  {
    name: 'hvac',
    needs: HVAC,
    error: /^hvac.exceptions.InternalServerError: local node not active/,
    write: (folder, snippet) => [HVAC.run[0], save(folder, 'job.py', writePython(snippet?.text))],
  },
  {
    name: 'curl',
    needs: { ...VAULT, tools: [['curl', '--version']] },
    error: /^curl: \(22\) .*500/,
    write: (folder, snippet) => ['sh', save(folder, 'job.sh', writeCurl(snippet?.text))],
  },
  {
    name: 'cli',
    needs: VAULT,
    error: /^Error writing data to .*Code: 500. local node not active/,
    write: (folder, snippet) =>
      snippet?.where.startsWith('with-proxy.sh') === true
        ? ['sh', save(folder, 'with-proxy.sh', snippet.text), 'sh', save(folder, 'job.sh', writeCli())]
        : ['sh', save(folder, 'job.sh', writeCli(snippet?.text))],
  },
  {
    name: 'go',
    needs: { ...GO, build: [] },
    flags: ['--client', 'go'],
    error: /^panic: Code: 500. local node not active/,
    async write(folder, snippet) {
      for (const file of ['go.mod', 'go.sum']) copyFileSync(new URL(`go/${file}`, import.meta.url), join(folder, file))
      save(folder, 'main.go', writeGo(snippet?.text))
      await promisify(execFile)('go', ['build', '-C', folder, '-buildvcs=false', '-o', 'job', '.'])
      return [join(folder, 'job')]
    },
  },
  {
    name: 'node',
    needs: { ...VAULT, tools: [] },
    error: /^Error: Vault returned 500$/,
    write: (folder, snippet) => [...NODE_WITH_CA, save(folder, 'job.mjs', writeNode(snippet?.text))],
  },
]
