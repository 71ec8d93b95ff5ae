import { expect, test } from 'vitest'
import { createGuesser, listSecrets } from '../../dist/user-command/guess-secrets.js'

const GIVEN = { users: { ci: { password: 'pw' } }, requests: [{ body: { secret_id: 'from-given', role_id: 'app' } }] }
const mask = (words: readonly string[]) => createGuesser(words, listSecrets(GIVEN)).maskWords(words)

/** `§` stands for the secret. */
test.each([
  [['client', '--password', '§', '--user', 'ci']],
  [['client', '--db-pass=§', '-token=§', '--secret-id', '§', '--apiKey', '§']],
  [['env', 'VAULT_TOKEN=§', 'PGPASSWORD=§', 'vault', 'login', 'password=§']],
  [['sh', '-c', `PASSWORD=§ run --token '§' && login password="§"; echo done`]],
  [['curl', '-H', 'X-Vault-Token: §', '-H', 'Authorization: Bearer §', '-u', 'ci:§']],
  [['curl', '-d', '{"role_id":"app","secret_id": "§"}', 'https://ci:§@vault/v1?token=§&list=1']],
  [['sh', '-c', String.raw`curl -u ci:§ -d "{\"password\":\"§\"}" $URL`]],
])('hides the secrets of %j', (words) => {
  const fill = (text: string) => words.map((word) => word.replaceAll('§', text))
  // A short one, which is not searched for without its name.
  expect(mask(fill('x9!'))).toEqual(fill('REDACTED'))
})

test('hides a value with spaces, tokens by their form, and the secrets of the configuration', () => {
  const words = ['password=a b', 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX', 'eyJhbGc.eyJzdWI.c2ln', 'ci', 'pw', 'id:from-given']
  expect(mask(words)).toEqual(['password=REDACTED', 'REDACTED', 'REDACTED', 'ci', 'REDACTED', 'id:REDACTED'])
})

test('keeps what is no secret', () => {
  const words = ['./pwgen', '--token-file', 'a', '--no-token', '--bypass', 'b', 'secret/data/app', 'http://a:8200/b@c']
  const script = ['sh', '-c', 'curl -H "X-Vault-Token: $VAULT_TOKEN" $VAULT_ADDR/v1/auth/token/lookup-self']
  for (const each of [words, script]) expect(mask(each)).toEqual(each)
})

test('hides the secrets of the command in its output', () => {
  const { maskText } = createGuesser(['client', '--password', 'hunter2'], [])
  expect(maskText('+ login ci hunter2\nbad token: permission denied')).toBe(
    '+ login ci REDACTED\nbad token: permission denied',
  )
})

test('hides each item of a list of known secrets', () => {
  const { maskText } = createGuesser(
    [],
    listSecrets({ password: ['first-secret', 'second-secret'], policies: ['deployer'] }),
  )
  expect(maskText('deployer tried second-secret')).toBe('deployer tried REDACTED')
})

test('hides a value with a comma in a script, and a token in a path', () => {
  expect(mask(['sh', '-c', 'login password=a,b}c now'])).toEqual(['sh', '-c', 'login password=REDACTED now'])
  const { maskText } = createGuesser(['--root-token', 'MyRootToken'], [])
  expect(maskText('auth/token/lookup/MyRootToken')).toBe('auth/token/lookup/REDACTED')
})

test.each([
  'vault write auth/ldap/config bindpass=§ client_tls_key=§ certificate=ca.pem',
  'vault write auth/gcp/config credentials=§ service_account_json=§ public_key=ssh-rsa',
  'vault write transit/encrypt/app plaintext=§',
  'Key          Value\nsecret_id    §\nsecret_id_ttl    0s',
  '  + password = "§"\n  + token = (sensitive value)',
  'Unseal Key 1: §',
  'auth:\n  token: §\nsecret: not found',
  '  ~ password = "§" -> "§"',
  'TF_TOKEN_app_terraform_io=§',
  'key:\n-----BEGIN EC PRIVATE KEY-----\n§\n-----END EC PRIVATE KEY-----\nserial 7',
  String.raw`{"pem":"-----BEGIN PRIVATE KEY-----\n§\n-----END PRIVATE KEY-----\n"}`,
  '§\n-----END RSA PRIVATE KEY-----\n-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----',
  'it began with\n-----BEGIN OPENSSH PRIVATE KEY-----\n§',
])('hides the secrets in the output %j', (text) => {
  const secret = text.includes('-----') ? 'MHcCAQEE+Key/\nMaterial==' : 'x9!'
  expect(createGuesser([], []).maskText(text.replaceAll('§', secret))).toBe(text.replaceAll('§', 'REDACTED'))
})

test.each([
  ['ATE KEY-----\nMIIEvQ\n-----END PRIVATE KEY-----\ndone', 'REDACTED\n-----END PRIVATE KEY-----\ndone'],
  ['app | MIIEvQ\napp | BADAN\napp | -----END PRIVATE KEY-----', 'REDACTED -----END PRIVATE KEY-----'],
  [
    `vault write c 'bindpass=a b&c;d' "password=e f" url=g`,
    `vault write c 'bindpass=REDACTED' "password=REDACTED" url=g`,
  ],
  [`curl -d 'password=a&user=b'`, `curl -d 'password=REDACTED&user=b'`],
  [`sh -ec 'PASSWORD=a ./run'`, `sh -ec 'PASSWORD=REDACTED ./run'`],
])('hides the whole secret in %j, and what follows it stays', (text, masked) => {
  expect(createGuesser([], []).maskText(text)).toBe(masked)
})

test.each([
  ['Xy7&kq<"99', String.raw`Xy7\u0026kq\u003c\"99`],
  ['Xy7&kq<"99', String.raw`Xy7&kq<\"99`],
  ['first-line\nsecond-line', String.raw`first-line\nsecond-line`],
  ['first-line\nsecond-line', 'second-line'],
  ['gr\u00fcn&blau', String.raw`gr\u00fcn&blau`],
  ['a/b c&d', 'a%2Fb%20c%26d'],
  ['hunter2', 'aHVudGVyMg=='],
])('hides the known secret %j where it is printed as %s', (password, printed) => {
  expect(createGuesser([], [password]).maskText(`it is "${printed}"`)).toBe('it is "REDACTED"')
})
