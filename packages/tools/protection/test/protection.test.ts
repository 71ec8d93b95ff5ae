/** Which of the user's files `exec` and `grade` protect. The real programs run in protection.slow.test.ts. */

import * as fs from 'node:fs'
import { devNull } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { inheritEnvironment } from '../dist/inherited-environment.js'
import { surveyCommands } from '../dist/plan-protection.js'
import { protectFiles } from '../dist/protect-files.js'
import { listVaultVariables } from '../../../fourtwelve/dist/cluster/client-variables.js'
import { DIALECTS } from '@fourtwelve/protocol'
import { createProject, TOKEN_FILE } from './project.ts'

const S3 = 'terraform {\n  backend "s3" {}\n}\n'
const REAL_TOKEN = 'hvs.TheUsersOwnTokenForTests'
const state = (name: string) => `{"lineage":"x","resources": [{"type":"vault_mount","name":"${name}"}]}`

describe('a remote state, in a call that no wrapper sees', () => {
  test.each(
    [
      'tofu apply -auto-approve',
      'terraform init && TF_LOG=info timeout 60 /usr/bin/terraform destroy',
      'cd ..; cd work\ntofu \\\n  import a.b c',
      '"$TF" state rm a.b > log 2>&1',
      'T=terraform; $T refresh',
      `sh -ec 'tofu workspace select -or-create b'`,
      '(cd local && tofu apply); tofu untaint a.b',
      'cd local; DIR=; cd ${DIR:-..} && tofu apply',
      'pushd local > /dev/null; popd > /dev/null; tofu apply',
      'cd ..; if true; then cd -P work 2> /dev/null; tofu apply; fi',
      ['bash', '-c', 'tofu.exe taint a.b'],
      ['env', 'A=b', 'tofu', 'apply'],
    ].map((command) => [command]),
  )('refuses %j, except with the flag', (command) => {
    const { check } = createProject({ 'main.tf': S3, 'local/main.tf': '' }, { TF: '/opt/bin/tofu' })
    expect(() => check(command)).toThrow(/backend\s"s3".*--allow-remote-state/s)
    expect(() => check(command, true)).not.toThrow()
  })

  test.each([
    'tofu init && tofu plan && tofu output -raw a',
    'tofu state list; tofu workspace select b',
    'tofu apply -help',
    'echo tofu apply',
    'tofu -chdir=local apply',
    'cd local && tofu apply',
    'cd local; DIR=; tofu -chdir=./${DIR-..} apply',
  ])('accepts %j', (command) => {
    expect(() => createProject({ 'main.tf': S3, 'local/main.tf': '' }).check(command)).not.toThrow()
  })

  test.each([
    [{ 'a.tf': 'terraform {\r\n  required_providers {\r\n  }\r\n  cloud {\r\n  }\r\n}' }, 'cloud'],
    [{ 'a.tofu': '\uFEFFterraform {\n  backend http { address = "http://a/#b" }\n}' }, 'http'],
    [{ 'a.tf': Buffer.from(`# café\n${S3}`, 'latin1') }, 's3'],
    [{ 'a.tf.json': '{"terraform": [{"backend": {"gcs": {}}}]}' }, 'gcs'],
    [{ 'z.tf': 'terraform {\n backend "local" {}\n}', 'override.tf': S3 }, 's3'],
    [{ 'a.tf': '', '.terraform/terraform.tfstate': '{"backend":{"type":"pg","config":{}}}' }, 'pg'],
    [{ 'z.tf': S3, 'a_override.tf': 'terraform {\n backend "local" {}\n}' }, null],
    [{ 'a.tf': 'terraform {\n  # backend "s3" {}\n  /* cloud {\n} */\n}\nresource "a" "b" {\n  cloud {}\n}' }, null],
    [{ 'a.tf': `locals {\n  text = <<-END\n${S3}  END\n}` }, null],
    [{ 'a.tf.json': '{"resource": {"a": {"b": {"backend": [{"group": "c"}]}}}}' }, null],
  ])('finds the backend of %j', (files, type) => {
    const apply = () => createProject(files).check('tofu apply')
    if (type === null) expect(apply).not.toThrow()
    else expect(apply).toThrow(new RegExp(`backend\\s"${type}"`))
  })

  test('refuses a call by a path in a script', () => {
    const { check } = createProject({ 'setup.sh': '/opt/bin/tofu -chdir=infra apply', 'infra/main.tf': S3 })
    expect(() => check('sh setup.sh')).toThrow(/infra\skeeps/)
  })

  test.each([
    'cd "$(pwd)/infra" && tofu apply',
    'env -C infra tofu apply',
    'for d in */; do tofu -chdir=$d apply; done',
  ])('refuses %j, whose directory it cannot tell', (command) =>
    expect(() => createProject({ 'infra/main.tf': S3 }).check(command)).toThrow(/unknown.*infra\skeeps/s),
  )
})

describe('the address of another server', () => {
  const requireProvider = (requirement: string) => `terraform {\n required_providers {\n ${requirement}\n }\n}\n`
  const provide = (name: string) => `provider "${name}" {\n address = "https://a.invalid"\n}\n`
  const OPENBAO = requireProvider('openbao = { source = "hashicorp/vault" }')

  test.each([
    [true, { 'a.tf': OPENBAO + provide('openbao') }],
    [
      true,
      { 'a.tf': provide('b'), 'b.tf': requireProvider('b = {\n version = "4"\n "source" : "a.invalid/Team/Vault"\n}') },
    ],
    [
      true,
      { 'a.tf': requireProvider('b = { source = "hashicorp/vault", configuration_aliases = [b.c] }') + provide('b') },
    ],
    [true, { 'a.tf': requireProvider('vault = "~> 3"') + provide('vault') }],
    [
      true,
      { 'a.tf': provide('b'), 'b.tf.json': '{"terraform":{"required_providers":{"b":{"source":"hashicorp/vault"}}}}' },
    ],
    [true, { 'a.tf': 'module "m" { source = "./m" }', 'm/a.tf': OPENBAO + provide('openbao') }],
    [true, { 'a.tf': OPENBAO, 'tests/a.tftest.hcl': provide('openbao') }],
    [false, { 'a.tf': OPENBAO + provide('consul') }],
    [false, { 'a.tf': requireProvider('vault = { source = "team/keyvault" }') + provide('vault') }],
  ])('is refused (%s) by the source of its provider, in %j', (isRefused, files) => {
    const run = () => createProject(files).check('tofu test')
    if (isRefused) expect(run).toThrow('https://a.invalid')
    else expect(run).not.toThrow()
  })
})

describe('local files', () => {
  test.each([
    ['./setup.sh', 'deep/below/terraform.tfstate', { 'setup.sh': 'cd deep\n/bin/tofu -chdir=below apply' }],
    ['./setup.sh', 'terraform.tfstate', { 'setup.sh': 'export PATH="$HOME/bin:$PATH"\ntofu apply' }],
    ['PATH=/opt/bin ./setup.sh', 'terraform.tfstate', { 'setup.sh': 'tofu apply' }],
    ['tofu apply', 'terraform.tfstate.backup', {}],
    ['tofu apply', 'terraform.tfstate.d/prod/terraform.tfstate', { '.terraform/environment': 'prod' }],
    ['TF_WORKSPACE=prod tofu apply', 'terraform.tfstate.d/prod/terraform.tfstate', {}],
    ['tofu workspace select prod; tofu apply', 'terraform.tfstate.d/prod/terraform.tfstate', {}],
    ['tofu state rm a.b', 'terraform.tfstate.1700000000.backup', {}],
    ['tofu workspace new b', '.terraform/environment', { 'a.tf': '' }],
    ['tofu -chdir=../infra apply', '../infra/terraform.tfstate', {}],
    ['sh up.sh', '../infra/terraform.tfstate', { 'up.sh': 'cd ../infra; /bin/tofu apply', '../infra/a.tf': '' }],
    ['pushd ../infra > /dev/null && tofu apply', '../infra/terraform.tfstate', {}],
    ['tofu apply -state ../my.json', '../my.json', {}],
    ['tofu apply', '../my.json', { 'a.tf': 'terraform {\n backend "local" { path = "../my.json" }\n}' }],
    [
      'tofu apply',
      '../my.json',
      { 'a.tf': '', '.terraform/terraform.tfstate': '{"backend":{"type":"local","config":{"path":"../my.json"}}}' },
    ],
  ])('after %j, %s is as it was', (command, path, files) => {
    for (const [before, written] of [
      ['mine', 'new'],
      [null, 'new'],
      ['mine', null],
    ]) {
      const { protect, write, read, at } = createProject(before === null ? files : { ...files, [path]: before })
      const protection = protect(command)
      if (written === null) fs.rmSync(at(path))
      else write(path, written)
      protection.end()
      expect(read(path)).toBe(before)
    }
  })

  test.each([
    ['-backend-config=a.hcl', { 'a.hcl': 'path = "../my.json"\r\n# path = "b"' }],
    ['-backend-config a.json', { 'a.json': '{"path": "../my.json"}' }],
    ['-backend-config=path=../my.json', {}],
  ])('the state that init selects with %s is restored', (flag, files) => {
    const { protect, write, read } = createProject({ ...files, 'a.tf': '', '../my.json': 'mine' })
    const protection = protect(`tofu init ${flag}; tofu apply`)
    write('.terraform/terraform.tfstate', '{"backend":{"type":"local","config":{"path":"../my.json"}}}')
    write('../my.json', 'new')
    protection.end()
    expect(read('../my.json')).toBe('mine')
  })

  test.each([
    ['pytest', 'terraform.tfstate', {}],
    ['tofu plan', 'terraform.tfstate', {}],
    ['./run.sh', 'terraform.tfstate', { 'run.sh': 'if [ -n "$1" ]; then tofu apply; fi' }],
    ['tofu apply', 'below/terraform.tfstate', {}],
    ['tofu apply', 'other.tfstate', {}],
    ['tofu apply', 'terraform.tfstate.d/prod/terraform.tfstate', {}],
    ['tofu apply', '.terraform/environment', { 'a.tf': '' }],
    ['tofu apply -state=test.tfstate', 'terraform.tfstate', {}],
    ['tofu workspace new ci; tofu apply', 'terraform.tfstate', {}],
    ['make test', 'terraform.tfstate', { 'a.tf': '', Makefile: 'apply:\n\ttofu apply' }],
    ['../ci/up', '../infra/terraform.tfstate', { '../ci/up': 'cd "$ROOT/infra"', '../infra/a.tf': '' }],
    ['vault status', TOKEN_FILE, {}],
  ])('during %j, a change of %s stays, and the earlier content is kept', (command, path, files) => {
    const { protect, write, read, said, listCopies } = createProject({ ...files, [path]: 'mine' })
    const protection = protect(command)
    const reset = protection.endSetup()
    write(path, 'root')
    reset()
    protection.end()
    expect([read(path), listCopies()]).toEqual(['root', ['original mine']])
    expect(said).toEqual([expect.stringMatching(/not undone.*\ncp /)])
  })

  test('a real apply after the setup stays, although the setup has written the same state', () => {
    const { said, protect, write, read, listCopies } = createProject({ 'terraform.tfstate': 'mine' })
    const protection = protect('tofu apply', { main: 'pytest' })
    write('terraform.tfstate', 'setup')
    protection.endSetup()
    write('terraform.tfstate', 'real')
    protection.end()
    expect([read('terraform.tfstate'), listCopies()]).toEqual(['real', ['discarded-1 setup', 'original mine']])
    expect(said.at(-1)).toMatch(/^your command's change .* another process changed the file afterwards/)
  })

  test('a real login comes back after a later trial has logged in', () => {
    const { protect, write, read, logIn } = createProject({ [TOKEN_FILE]: 'expired' })
    const protection = protect()
    write(TOKEN_FILE, 'real')
    protection.endSetup()
    logIn(protection, 'root')
    protection.end()
    expect(read(TOKEN_FILE)).toBe('real')
  })

  test('a file that cannot be restored does not stop the others', () => {
    const files = { 'a.tf': '', 'terraform.tfstate': 'state', [TOKEN_FILE]: 'mine' }
    const { protect, at, read, logIn, said, listCopies } = createProject(files)
    const protection = protect()
    logIn(protection, 'root')
    fs.rmSync(at('terraform.tfstate'))
    fs.mkdirSync(at('terraform.tfstate'))
    protection.end()
    expect([read(TOKEN_FILE), listCopies()]).toEqual(['mine', ['discarded-1 root', 'original state']])
    expect(said.at(-1)).toMatch(/terraform.tfstate was not undone: .*\ncp /)
  })

  test('a state that Terraform on another host has locked stays, and so does its backup', () => {
    const { protect, write, read, said } = createProject({})
    const protection = protect()
    const files = ['terraform.tfstate', 'terraform.tfstate.backup', '.terraform.tfstate.lock.info']
    for (const file of files) write(file, '{"Who":"me@another-host"}')
    protection.end()
    expect(files.map(read)).not.toContain(null)
    expect(said.at(-1)).toContain('another process has locked it')
  })

  test("a lock that outlasts one run of our Terraform does not make the next run's state the user's", () => {
    const { protect, write, read, at } = createProject({ 'terraform.tfstate': 'mine' })
    const protection = protect()
    const reset = protection.endSetup()
    write('.terraform.tfstate.lock.info', '{"Who":"me@a-container"}')
    reset()
    fs.rmSync(at('.terraform.tfstate.lock.info'))
    write('terraform.tfstate', 'second run')
    protection.end()
    expect(read('terraform.tfstate')).toBe('mine')
  })

  test('the copies of a killed run in format 1 are reported', () => {
    const { protect, write, at, said } = createProject({ 'terraform.tfstate': 'new' })
    const run = '../home/.local/state/fourtwelve/saved/20261227T091500-4711-Xa3bQ9'
    write(`${run}/lock`, '99999999')
    for (const list of ['saved-paths', 'restored-paths']) write(`${run}/${list}`, at('terraform.tfstate'))
    write(join(run, 'original', at('terraform.tfstate').replace(':', '')), 'mine')
    protect().end()
    expect(said).toEqual([expect.stringContaining('an earlier run was killed')])
  })

  test.skipIf(process.platform === 'win32').each([2, 3, 4])(
    'the copies of a killed run in format %i are reported, and stay whole with its directory of links',
    (format) => {
      const { protect, write, read, at, said } = createProject({ sink: 'new', '../home/notes': 'notes' })
      const run = '../home/.local/state/fourtwelve/saved/20270102T091500-4711-Xa3bQ9'
      const stored = {
        format: `${format}\n`,
        lock: '99999999',
        'saved-paths': `${at('sink')}\0`,
        [join('original', at('sink'))]: 'mine',
        'token-helper/home/created': 'created',
      }
      for (const [name, text] of Object.entries(stored)) write(`${run}/${name}`, text)
      fs.symlinkSync(at('../home/notes'), at(`${run}/token-helper/home/notes`))
      protect().end()
      expect(said).toEqual([expect.stringMatching(/an earlier run was killed before it restored .*sink/)])
      expect(Object.keys(stored).map((name) => read(`${run}/${name}`))).toEqual(Object.values(stored))
      expect(read(`${run}/token-helper/home/notes`)).toBe('notes')
    },
  )

  test('a live run in format 4, which stores no modes, provides the original of a state', () => {
    const { protect, write, read } = createProject({ 'terraform.tfstate': 'mine' })
    const earlier = protect()
    fs.rmSync(join(earlier.tokenLog, '..', 'modes-and-owners'))
    write('terraform.tfstate', 'temporary')
    const later = protect()
    earlier.end()
    later.end()
    expect(read('terraform.tfstate')).toBe('mine')
  })

  test('a live run in format 2 provides the original of a state that its wrapper has logged', () => {
    const { protect, write, read, at, store } = createProject({ 'terraform.tfstate': 'mine' })
    const earlier = protect('make')
    const run = join(
      store,
      fs.readdirSync(store).find((name) => name !== '.gitignore'),
    )
    fs.writeFileSync(join(run, 'format'), '2\n')
    fs.writeFileSync(join(run, 'terraform-calls'), `${at('.')}${'\0'.repeat(11)}apply\0fourtwelve:end\0`)
    write('terraform.tfstate', 'temporary')
    protect().end()
    earlier.end()
    expect(read('terraform.tfstate')).toBe('mine')
  })

  test('each run starts from the state of the setup, and every discarded state is kept', () => {
    const { protect, write, read, listCopies, said } = createProject({ 'terraform.tfstate': state('mine') })
    const protection = protect()
    write('terraform.tfstate', state('setup'))
    const reset = protection.endSetup()
    for (const run of ['first', 'second']) {
      reset()
      expect(read('terraform.tfstate')).toBe(state('setup'))
      write('terraform.tfstate', state(run))
    }
    protection.end()
    expect(read('terraform.tfstate')).toBe(state('mine'))
    expect(listCopies()).toEqual(['setup', 'first', 'second'].map((run, at) => `discarded-${at + 1} ${state(run)}`))
    expect(said).toEqual([
      expect.stringMatching(/^warning: the setup has replaced /),
      expect.stringMatching(/^restored /),
      expect.stringMatching(/^a copy of the discarded content is in:\n.*saved/),
    ])
  })

  test('a command that changes nothing leaves no copy and no message', () => {
    const { protect, store, said } = createProject({ 'terraform.tfstate': state('mine'), '../home/.vault-token': 'a' })
    protect().end()
    expect([fs.readdirSync(store), said]).toEqual([['.gitignore'], []])
  })

  test.each([[[0, 1]], [[1, 0]]])('runs that overlap and end in the order %j leave the original token', (order) => {
    const { protect, logIn, read } = createProject({ '../home/.vault-token': 'mine' })
    const runs = ['root', 'root'].map((token) => {
      const protection = protect()
      logIn(protection, token)
      return protection
    })
    const seen = order.map((at) => (runs[at]?.end(), read('../home/.vault-token')))
    expect(seen).toEqual(['root', 'mine'])
  })

  test('the first of two runs to end says that the other will restore the token, and the other says that it has', () => {
    const { protect, logIn, said } = createProject({ '../home/.vault-token': 'mine' })
    const runs = [protect(), protect()]
    for (const protection of runs) logIn(protection, 'root')
    const [first, second] = runs.map((protection) => (protection.end(), said.splice(0)))
    expect(first).toEqual([
      expect.stringMatching(/^another run of fourtwelve will restore .*\.vault-token when it ends\.$/),
    ])
    expect(second?.[0]).toMatch(/^restored your .*\.vault-token\.$/)
  })

  test('a run that starts while another has removed a state restores it', () => {
    const path = 'terraform.tfstate'
    const { protect, read, at } = createProject({ 'a.tf': '', [path]: 'mine' })
    const first = protect()
    fs.rmSync(at(path))
    const second = protect()
    first.end()
    second.end()
    expect(read(path)).toBe('mine')
  })

  test.skipIf(process.platform === 'win32')('a link to a state that does not exist yet stays such a link', () => {
    const { protect, write, read, at } = createProject({})
    fs.symlinkSync('../shared.json', at('terraform.tfstate'))
    const protection = protect()
    write('terraform.tfstate', 'new')
    protection.end()
    expect([fs.readlinkSync(at('terraform.tfstate')), read('../shared.json')]).toEqual(['../shared.json', null])
  })

  test('the files are restored even if the command has removed their copies', () => {
    const { protect, write, read, store } = createProject({ 'terraform.tfstate': 'mine' })
    const protection = protect()
    write('terraform.tfstate', 'new')
    fs.rmSync(store, { recursive: true })
    protection.end()
    expect(read('terraform.tfstate')).toBe('mine')
  })

  test('a search from the home directory does not take the copies for state', () => {
    const { env, write, at, listCopies } = createProject({ 'terraform.tfstate': state('mine') })
    const plan = surveyCommands({ setup: 'tofu -chdir=work apply', main: [] }, false, env, at('..')).createPlan()
    const protection = protectFiles(plan, { env, say: () => undefined })
    write('terraform.tfstate', state('new'))
    protection.endSetup()()
    protection.end()
    expect(listCopies()).toEqual([`discarded-1 ${state('new')}`])
  })
})

describe('the environment', () => {
  test.each([
    [{ http_proxy: 'http://a' }, '127.0.0.1,localhost'],
    [{ ALL_PROXY: 'socks5://a', NO_PROXY: '.corp' }, '.corp,127.0.0.1,localhost'],
    [{ HTTPS_PROXY: 'http://a', no_proxy: '*' }, '*'],
    [{ http_proxy: '' }, undefined],
  ])('with %j, no request to the cluster takes the proxy', (env, hosts) => {
    const { no_proxy, NO_PROXY } = inheritEnvironment({ ...createProject({}).env, ...env }, '')
    expect([no_proxy, NO_PROXY]).toEqual([hosts, hosts])
  })

  test('has no variable for the real server or its login', () => {
    const settings = ['HTTP_PROXY', 'PROXY_ADDR', 'TOKEN', 'MFA', 'HEADERS', 'TLS_SERVER_NAME', 'CLIENT_KEY']
    const names = settings.flatMap((name) => [`VAULT_${name}`, `BAO_${name}`])
    const mine = Object.fromEntries(names.map((name) => [name, 'http://proxy']))
    const env = { ...mine, ...listVaultVariables(DIALECTS.vault, 'http://127.0.0.1:1', null, null) }
    expect(Object.values(env).filter(Boolean)).toEqual(['http://127.0.0.1:1'])
  })

  test.each([
    [{ VAULT_TOKEN: REAL_TOKEN }, {}],
    [{ VAULT_TOKEN: 'root' }, { [TOKEN_FILE]: `${REAL_TOKEN}\n` }],
  ])("has no copy of the user's token, given %j and %j", (variables, files) => {
    const copies = { TF_VAR_token: REAL_TOKEN, CURL_FLAGS: `-H X-Vault-Token:${REAL_TOKEN}`, USER: 'root' }
    const { env, at } = createProject(files, { ...variables, ...copies })
    const inherited = inheritEnvironment(env, at('helper'))
    expect(Object.keys(copies).filter((name) => name in inherited)).toEqual(['USER'])
  })

  test('turns off a token helper if ours cannot run, and leaves another file of that variable alone', () => {
    const { env, at } = createProject({ '../home/.bao': 'token_helper = "/bin/keychain"', 'app.yaml': 'role: app' })
    expect(inheritEnvironment({ ...env, VAULT_CONFIG_PATH: at('app.yaml') }, at('a folder'))).toMatchObject({
      BAO_CONFIG_PATH: devNull,
      VAULT_CONFIG_PATH: at('app.yaml'),
    })
  })
})
