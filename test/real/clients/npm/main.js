/**
 * The npm client that the first argument names: runs CLIENT_TASK. With CLIENT_SETTING "automatic-login",
 * node-vault-client logs in by itself, and the program repeats its first read five times, a second apart.
 */

import { setTimeout } from 'node:timers/promises'

const { VAULT_ADDR, VAULT_TOKEN, CLIENT_TASK, CLIENT_SETTING } = process.env
const [, , name] = process.argv
const { default: Vault, Client } = await import(name)

const [USER, PASSWORD, POLICIES] = ['alice', 'wonderland', { policies: ['app'] }]
const APPROLE = { type: 'appRole', config: { role_id: 'app', secret_id: 'secret' } }
/** The default of hashi-vault-js, one second, is too short for a write through a lagging standby, and for a Proxy. */
const TIMEOUT_MS = 60_000

/** Each client of one node with one token, as its README uses it. */
const DRIVERS = {
  'node-vault'(endpoint, token) {
    const vault = Vault({ endpoint, token })
    return {
      login: async () => (await vault.userpassLogin({ username: USER, password: PASSWORD })).auth.client_token,
      createToken: async () => (await vault.tokenCreate(POLICIES)).auth.client_token,
      write: (path, data) => vault.write(`secret/data/${path}`, { data }),
      read: async (path) => (await vault.read(`secret/data/${path}`)).data.data,
      list: async () => (await vault.list('secret/metadata')).data.keys,
      lookup: () => vault.tokenLookupSelf(),
      renew: () => vault.tokenRenewSelf(),
      revoke: () => vault.tokenRevokeSelf(),
    }
  },

  'hashi-vault-js'(address, token) {
    const vault = new Vault({ https: false, baseUrl: `${address}/v1`, rootPath: 'secret', timeout: TIMEOUT_MS })
    return {
      login: async () => (await vault.loginWithUserpass(USER, PASSWORD, 'auth/userpass')).client_token,
      createToken: async () => (await vault.createToken(token, POLICIES)).client_token,
      write: (path, data) => vault.createKVSecret(token, path, data),
      read: async (path) => (await vault.readKVSecret(token, path)).data,
      list: async () => (await vault.listKVSecrets(token)).keys,
      lookup: () => vault.lookupSelfToken(token),
      renew: () => vault.renewSelfToken(token, '1h'),
      revoke: () => vault.revokeSelfToken(token),
    }
  },

  /** It returns its errors. */
  '@litehex/node-vault'(endpoint, token) {
    const vault = new Client({ endpoint, token })
    const dataOf = async (result) => {
      const { data, error } = await result
      if (error !== undefined) throw error
      return data
    }
    const write = (path, data = {}) => dataOf(vault.write({ path, data }))
    return {
      login: async () => (await write(`auth/userpass/login/${USER}`, { password: PASSWORD })).auth.client_token,
      createToken: async () => (await write('auth/token/create', POLICIES)).auth.client_token,
      write: (path, data) => dataOf(vault.kv2.write({ mountPath: 'secret', path, data })),
      read: async (path) => (await dataOf(vault.kv2.read({ mountPath: 'secret', path }))).data.data,
      list: async () => (await dataOf(vault.list({ path: 'secret/metadata' }))).data.keys,
      lookup: () => dataOf(vault.read({ path: 'auth/token/lookup-self' })),
      renew: () => write('auth/token/renew-self'),
      revoke: () => write('auth/token/revoke-self'),
    }
  },

  /** It has only `read`, `list` and `write`. It logs in and looks up its token before the first one. */
  'node-vault-client'(url, token) {
    const auth = CLIENT_SETTING === 'automatic-login' ? APPROLE : { type: 'token', config: { token } }
    const vault = new Vault({ api: { url }, auth, logger: false })
    return {
      login: async () => (await vault.write(`/auth/userpass/login/${USER}`, { password: PASSWORD })).auth.client_token,
      createToken: async () => (await vault.write('/auth/token/create', POLICIES)).auth.client_token,
      write: (path, data) => vault.write(`/secret/data/${path}`, { data }),
      read: async (path) => (await vault.read(`/secret/data/${path}`)).getValue('data'),
      list: async () => (await vault.list('/secret/metadata')).getValue('keys'),
      lookup: () => vault.read('/auth/token/lookup-self'),
      renew: () => vault.write('/auth/token/renew-self', {}),
      revoke: () => vault.write('/auth/token/revoke-self', {}),
    }
  },
}
const connect = (token) => DRIVERS[name](VAULT_ADDR, token)

async function readWithAutomaticLogin() {
  const user = connect()
  for (let retries = 0; ; retries++) {
    try {
      return expect((await user.read('given')).color, 'blue')
    } catch (error) {
      if (retries === 5) throw error
      await setTimeout(1_000)
    }
  }
}

async function runTask() {
  const user = connect(await connect(VAULT_TOKEN).login())
  expect((await user.read('given')).color, 'blue')
  await user.write('app', { color: 'green' })
  expect((await user.read('app')).color, 'green')
  if (CLIENT_TASK !== 'everyday') return
  expect((await user.list()).join(), 'app,given')
  const child = connect(await user.createToken())
  await child.lookup()
  await child.renew()
  await child.revoke()
}

function expect(found, wanted) {
  if (found !== wanted) throw new Error(`${found}, not ${wanted}`)
}

await (CLIENT_SETTING === 'automatic-login' ? readWithAutomaticLogin() : runTask()).catch((error) => {
  process.stderr.write(`${String(error).replaceAll(/\s+/g, ' ')}\n`)
  process.exit(1)
})
// The timers of node-vault-client would keep it running.
process.exit()
