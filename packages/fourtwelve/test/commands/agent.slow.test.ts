/** Runs the real Agent of Vault and OpenBao with AppRole's defaults, under which Agent deletes its secret ID. */

import * as fs from 'node:fs'
import { describe, test } from 'vitest'
import { lacks } from '../../../../test/kit/skip.ts'
import { createUserProject } from './user-project.ts'

const FILES = {
  'vault.yaml': `standbys: 1
given:
  policies: { app: 'path "secret/*" { capabilities = ["read"] }' }
  secrets: { secret/data/app: { color: blue } }
  requests:
    - { put: sys/auth/approle, body: { type: approle } }
    - { put: auth/approle/role/app, body: { role_id: app, token_policies: [app] } }
    - { put: auth/approle/role/app/custom-secret-id, body: { secret_id: mine } }
`,
  'agent.hcl': `exit_after_auth = true
auto_auth {
  method "approle" { config = { role_id_file_path = "role-id", secret_id_file_path = "secret-id" } }
  sink "file" { config = { path = "sink" } }
}
template { source = "app.tpl", destination = "app.env", backup = true, perms = "0644" }
`,
  'app.tpl': '{{ with secret "secret/data/app" }}{{ .Data.data.color | writeToFile "tls.key" "" "" "0644" }}a{{ end }}',
  'role-id': 'app',
  'secret-id': 'mine',
  sink: 'my token',
  'app.env': 'my settings',
  'app.env.bak': 'my earlier settings',
  'tls.key': 'my key',
  'home/.vault-token': 'hvs.TheUsersOwnTokenForTests',
}

describe.for([
  { dialect: 'vault', call: ['vault', 'agent', '-config=agent.hcl'], variables: {} },
  {
    dialect: 'openbao',
    call: [process.env['BAO'] ?? 'bao', 'agent'],
    variables: { BAO_AGENT_CONFIG_PATH: 'agent.hcl' },
  },
])('the Agent of $dialect', ({ dialect, call, variables }) => {
  test.skipIf(lacks(call[0], 'version')).concurrent.for([
    ['grade --only baseline', (result) => result.trials[0].result, 'pass'],
    ['bench --jobs 1 --mitigation active-only', (result) => result.rows.map((row) => row.failed_share), [0, 0]],
  ] as const)('works under %s, and leaves every file as it was', async ([command, select, expected], context) => {
    const { at, run, read } = createUserProject(context, FILES)
    const names = Object.keys(FILES)
    for (const name of names) {
      fs.chmodSync(at(name), 0o600)
      if (process.getuid() === 0) fs.chownSync(at(name), 1234, 2345)
    }
    const describeFiles = () =>
      names.map((name) => {
        const { mode, uid, gid } = fs.statSync(at(name))
        return [name, read(name), mode, uid, gid]
      })
    const before = describeFiles()
    const flags = `${command} --config vault.yaml --dialect ${dialect} --no-token --json --`.split(' ')
    const { out, said } = await run([...flags, ...call], variables)
    context.expect(select(JSON.parse(out)), said).toEqual(expected)
    context.expect(said).toContain('restored your sink, app.env, tls.key, secret-id and 1 more file.')
    context.expect(describeFiles()).toEqual(before)
  })
})
