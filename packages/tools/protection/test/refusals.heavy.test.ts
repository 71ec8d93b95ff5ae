/** Which calls the wrapper refuses. The stand-in for OpenTofu contacts nothing. */

import { describe, expect, test } from 'vitest'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { createProject } from './project.ts'

const resource = (type: string, name: string, dependencies: string[] = [], more = {}) => ({
  mode: 'managed',
  type,
  name,
  instances: [{ dependencies }],
  ...more,
})
const formatState = (...resources: object[]) => JSON.stringify({ lineage: 'mine', resources })
const DATABASE = resource('aws_db_instance', 'main', ['vault_kv_secret_v2.password'])
const MIXED = {
  'terraform.tfstate': formatState(
    DATABASE,
    resource('vault_kv_secret_v2', 'password'),
    resource('vault_database_secret_backend_connection', 'db', ['aws_db_instance.main']),
    resource('vault_mount', 'kv', [], { module: 'module.vault["a.b"]' }),
    resource('aws_iam_user', 'ci', [], { module: 'module.vault2' }),
  ),
}
const HARMLESS = formatState(resource('random_id', 'a'), resource('aws_region', 'here', [], { mode: 'data' }))
const ENCRYPTED = { 'terraform.tfstate': '{"lineage":"mine","encrypted_data":"AAAA"}' }
const S3 = { 'main.tf': 'terraform {\n backend "s3" {}\n}' }
const MOVED = { 'main.tf': 'terraform {\n backend "local" { path = "a" }\n}' }
const provision = (type: string, name = 'a', inState = 'a', before = '') => ({
  'main.tf': `${before}resource "${type}" "${name}" {\n provisioner "local-exec" {}\n}`,
  'terraform.tfstate': formatState(resource(type, inState)),
})
const RARE_SYNTAX = 'locals {\n a = 1e3\n b = [2E+3, -1.5e-2]\n c = {\n  d = var.d\n  (var.e) = "😀"\n }\n}\n'
const withAddress = (address: string) => ({ 'main.tf': `provider "vault" {\n address = ${address}\n}` })
const inModule = (main: string, address = 'module.m') => ({
  'main.tf': 'module "m" { source = "./m" }',
  'm/main.tf': main,
  'terraform.tfstate': formatState(resource('vault_mount', 'a', [], { module: address })),
})
const MOUNT = provision('vault_mount')['main.tf']
const REMOTE = { ...inModule(MOUNT), 'main.tf': 'module "m" { source = "team/m/vault" }' }
const INSTALLED = { ...REMOTE, '.terraform/modules/modules.json': '{"Modules":[{"Key":"m","Dir":"m"}]}' }
const MOVE = 'moved {\n from = vault_mount.a\n to = vault_mount.b\n}'
const NESTED_QUOTES = `locals { a = "\${trimsuffix(var.a, "/*")}" }\n${MOUNT}\nlocals { b = "*/5 * * * *" }`

/** Runs a script that fourtwelve cannot read, and returns the wrapper's message. */
async function runScript(files: Record<string, string>, script: string, allows = false) {
  const { installTofu, protect, shell } = createProject({ 'main.tf': '', ...files })
  installTofu('[ -z "$NEXT" ] || cp "$NEXT" terraform.tfstate; echo ran')
  const protection = protect('make', { allows })
  const result = await shell(protection, script)
  protection.end()
  return result
}

describe.skipIf(lacksOnWindows('shell syntax'))('the wrapper', () => {
  test.each([
    ['tofu destroy', S3, 'backend "s3"'],
    ['tofu state push a', S3, 'backend "s3"'],
    ['tofu env delete a', S3, 'backend "s3"'],
    ['TF_DATA_DIR=data tofu refresh', { 'data/terraform.tfstate': '{"backend":{"type":"pg"}}' }, 'backend "pg"'],
    ['TF_CLI_ARGS_init=-force-copy tofu init', MOVED, 'could migrate'],
    ['tofu init -migrate-state', { '.terraform/terraform.tfstate': '{"backend":{"type":"local"}}' }, 'could migrate'],
    ['tofu init -force-copy -backend-config=path=a', {}, 'could migrate'],
    ['tofu destroy', provision('terraform_data'), 'which may run a provisioner'],
    ['tofu destroy -target=vault_mount.a', provision('vault_mount'), 'vault_mount.a'],
    ['tofu apply', provision('null_resource', 'renamed'), 'null_resource.a'],
    [
      'tofu destroy',
      { 'terraform.tfstate': HARMLESS, 'a.tf.json': '{"resource":{"random_id":{"a":{"provisioner":[]}}}}' },
      'random_id.a',
    ],
    [
      'tofu destroy',
      { 'terraform.tfstate': formatState(resource('null_resource', 'a', [], { module: 'module.m' })) },
      'module.m.null_resource.a',
    ],
    ['tofu apply', { ...provision('vault_mount'), 'main.tf': NESTED_QUOTES }, 'vault_mount.a'],
    ['tofu apply', inModule(MOUNT), 'module.m.vault_mount.a'],
    ['tofu apply', INSTALLED, 'module.m.vault_mount.a'],
    ['tofu apply', { ...REMOTE, 'm/main.tf': '' }, 'module.m.vault_mount.a'],
    [
      'tofu apply',
      { ...inModule('module "n" { source = "../n" }', 'module.m.module.n[0]'), 'n/a.tf': MOUNT },
      'module.n',
    ],
    ['tofu apply', inModule(`${provision('vault_mount', 'b')['main.tf']}\n${MOVE}`), 'module.m.vault_mount.a'],
    ['tofu apply', inModule('removed {\n from = vault_mount.a\n provisioner "local-exec" {}\n}'), 'vault_mount.a'],
    ['tofu apply', inModule(withAddress('"https://vault.invalid"')['main.tf']), 'm has the address'],
    ['tofu apply', { 'main.tf': `${MOUNT}\nlocals { a = ( }` }, 'cannot parse line 4'],
    ['tofu apply -exclude=aws_db_instance.main', MIXED, 'module.vault2.aws_iam_user.ci'],
    [`tofu apply '-exclude=aws_db_instance.main[0]' -exclude=module.vault2`, MIXED, 'aws_db_instance.main'],
    ['tofu test', withAddress('"https://vault.invalid"'), 'https://vault.invalid'],
    ['tofu test', { 'tests/a.tftest.hcl': withAddress('"http://a.invalid"')['main.tf'] }, 'http://a.invalid'],
    [
      'TF_CLI_ARGS_test=-test-directory=t tofu test',
      { 't/a.tofutest.hcl': withAddress('"http://a.invalid"')['main.tf'] },
      'http://a.invalid',
    ],
    ['tofu apply plan', { plan: '{"encrypted_data":"AAAA"}' }, 'saved plan is encrypted'],
    ['tofu apply', MIXED, 'aws_db_instance.main'],
    ['tofu apply -refresh-only -refresh-only=false', MIXED, 'aws_db_instance.main'],
    ['tofu apply -target=vault_mount.a -target aws_s3_bucket.new', MIXED, 'aws_db_instance.main'],
    ['tofu apply -target=vault_mount.a -target-file=more', MIXED, 'aws_db_instance.main'],
    ['tofu apply -target=vault_database_secret_backend_connection.db', MIXED, 'aws_db_instance.main'],
    ['tofu destroy -target=vault_kv_secret_v2.password', MIXED, 'aws_db_instance.main'],
    ['tofu apply -destroy -target=vault_kv_secret_v2.password', MIXED, 'aws_db_instance.main'],
    ['tofu apply -target=module.vault2', MIXED, 'module.vault2.aws_iam_user.ci'],
    ['tofu apply -state=my.json', { 'my.json': formatState(DATABASE) }, 'aws_db_instance.main'],
    ['mkdir ../copy; cp * ../copy; cd ../copy; tofu destroy', MIXED, 'aws_db_instance.main'],
    ['NEXT=next tofu import a b >/dev/null; tofu destroy', { next: formatState(DATABASE) }, 'aws_db_instance.main'],
    ['tofu apply', { 'main.tf': 'import {\n to = aws_db_instance.main\n id = "a"\n}' }, 'aws_db_instance.main'],
    ['tofu apply', provision('vault_mount', 'é1e3', 'é1e3', RARE_SYNTAX), 'change vault_mount.é1e3'],
    ['tofu apply', ENCRYPTED, 'encrypted or unreadable'],
    ['tofu apply -target=module.a', ENCRYPTED, 'encrypted or unreadable'],
    ['tofu apply', withAddress('"https://vault.invalid"'), 'https://vault.invalid'],
    ['tofu apply', { 'a.tf.json': '{"provider":{"vault":[{"address":"http://a.invalid"}]}}' }, 'http://a.invalid'],
  ])('refuses %s (%#)', async (script, files, reason) => {
    expect(await runScript(files, script)).toEqual({ code: 1, out: '', err: expect.stringContaining(reason) })
  })

  test.each([
    ['tofu init; tofu plan; tofu output', S3],
    ['tofu destroy', S3, true],
    ['tofu init -force-copy; tofu init -migrate-state', {}],
    ['tofu init -force-copy=false; tofu test', { ...S3, ...MIXED }],
    ['tofu destroy', { 'terraform.tfstate': formatState(resource('terraform_data', 'a')) }],
    ['tofu destroy', provision('random_id', 'other')],
    ['tofu destroy', provision('random_id', 'other', 'a', RARE_SYNTAX)],
    ['tofu destroy -target=vault_mount.a', provision('null_resource')],
    ['tofu apply; tofu destroy', { 'terraform.tfstate': HARMLESS }],
    ['tofu plan; tofu refresh; tofu apply -refresh-only; tofu state rm aws_db_instance.main', MIXED],
    ['tofu apply -target=vault_kv_secret_v2.password -target random_id.new', MIXED],
    ['tofu destroy -target=vault_database_secret_backend_connection.db', MIXED],
    [
      `TF_CLI_ARGS_apply=-target=module.vault tofu apply; tofu apply '-target=module.vault["a.b"].vault_mount.kv'`,
      MIXED,
    ],
    ['tofu apply -exclude=aws_db_instance.main -exclude module.vault2', MIXED],
    ['tofu apply', inModule('resource "vault_mount" "a" { description = "no provisioner {}" }')],
    ['tofu apply', { ...INSTALLED, 'm/main.tf': 'resource "vault_mount" "a" {}' }],
    ['TF_WORKSPACE=test tofu apply', MIXED],
    ['NEXT=next tofu apply; tofu apply; tofu destroy', { next: formatState(DATABASE) }],
    ['NEXT=next tofu apply; tofu destroy', { next: ENCRYPTED['terraform.tfstate'] }],
    ['tofu apply -target=vault_mount.a', ENCRYPTED],
    ['tofu apply', withAddress('"http://127.0.0.1:8200"')],
    ['tofu apply', withAddress('var.address')],
  ])('runs %s (%#)', async (script, files, allows = false) => {
    expect(await runScript(files, script, allows)).toEqual({ code: 0, out: expect.stringMatching(/^ran/), err: '' })
  })
})
