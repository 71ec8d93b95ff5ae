/**
 * The parts that scripts are made of: a few steps that belong together, such as a token and its first use on another
 * node.
 * Invariant: a part adds at least one step.
 */

import { FORGERY_CHANGES } from './forge.ts'
import type { FileRow } from './scenario-file.ts'
import {
  asToken,
  create,
  headers,
  lifetimeOf,
  someToken,
  use,
  type Script,
  type ScriptPart,
} from './script-requests.ts'

export const SCRIPT_PARTS: readonly ScriptPart[] = [
  { weight: 5, draw: createAndUse },
  { weight: 5, draw: useToken },
  { weight: 4, draw: writeAndRead },
  { weight: 2, draw: tree },
  { weight: 3, draw: revoke },
  { weight: 2, draw: login },
  { weight: 2, draw: renew },
  { weight: 2, draw: limited },
  { weight: 2, draw: batch },
  { weight: 2, draw: forged },
  { weight: 1, draw: cubbyhole },
  { weight: 2, draw: wait },
  { weight: 2, draw: catchUp },
  { weight: 3, draw: entryByEntry },
  { weight: 1, draw: pastTheMaximum },
  { weight: 2, draw: readAgain },
]

function useToken(script: Script): void {
  use(script, someToken(script))
}

function createAndUse(script: Script): void {
  const parent = script.dice.happens(0.3) ? someToken(script) : null
  const name = create(script, lifetimeOf(script), parent)
  for (let times = script.dice.between(1, 2); times > 0; times -= 1) use(script, name)
}

function writeAndRead(script: Script): void {
  const { dice } = script
  const index = script.name('i')
  const token = dice.happens(0.5) ? someToken(script) : null
  const secret = dice.pick(['secret/data/app', 'secret/data/b', 'secret/data/c'])
  // Use only a few values, so that some writes repeat an earlier one.
  const body = { data: { v: dice.between(1, 3) } }
  script.ask({
    put: secret,
    node: script.node(),
    ...asToken(token),
    body,
    save: { [index]: 'index' },
    ...headers(script),
  })
  script.indexes.push(index)
  if (dice.happens(0.2)) script.ask({ delete: secret, node: script.node() })
  for (let times = dice.between(1, 3); times > 0; times -= 1) {
    const wanted: FileRow = dice.happens(0.6) ? { index } : {}
    const by: FileRow = dice.happens(0.3) ? { inconsistent: 'forward-active-node' } : {}
    script.ask({ get: secret, node: script.node(), ...asToken(token), ...wanted, ...by })
  }
}

function tree(script: Script): void {
  const { dice } = script
  const parent = create(script, {}, null)
  const children = Array.from({ length: dice.between(1, 2) }, () => create(script, {}, parent))
  const leaf = dice.happens(0.4) ? create(script, {}, children[0] ?? parent) : null
  if (dice.happens(0.5)) script.add({ wait_until: 'applied', node: 'standby' })
  for (const child of children) if (dice.happens(0.4)) use(script, child)
  script.ask(
    dice.weighted<FileRow>([
      [{ post: 'auth/token/revoke', node: script.node(), body: { token: `\${${parent}}` } }, 2],
      [{ post: 'auth/token/revoke-orphan', node: script.node(), body: { token: `\${${parent}}` } }, 2],
      [{ post: 'auth/token/revoke-self', node: script.node(), token: parent }, 1],
    ]),
  )
  if (dice.happens(0.4)) script.add({ wait_until: 'applied', node: 'standby' })
  for (const token of [...children, leaf ?? parent, parent]) use(script, token)
}

function revoke(script: Script): void {
  const { dice } = script
  const token = dice.happens(0.3) ? create(script, lifetimeOf(script), null) : someToken(script)
  if (token === null) return use(script, null)
  // Sometimes use the token on the same node before and after the revocation, to catch a node that caches it.
  const at = dice.happens(0.5) ? script.node() : null
  if (dice.happens(0.6)) use(script, token, at ?? script.node())
  script.ask(
    dice.weighted<FileRow>([
      [{ post: 'auth/token/revoke', node: script.node(), body: { token: `\${${token}}` } }, 3],
      [{ post: 'auth/token/revoke-self', node: script.node(), token }, 2],
    ]),
  )
  if (dice.happens(at === null ? 0.3 : 0.7)) script.add({ wait_until: 'applied', node: 'standby' })
  for (let times = dice.between(1, 3); times > 0; times -= 1) use(script, token, at ?? script.node())
}

function login(script: Script): void {
  const { dice } = script
  const name = script.name('t')
  const user = dice.pick(['job', 'quick', 'baker'])
  const password = dice.happens(0.1) ? 'wrong' : 'pw'
  const save = password === 'pw' ? { save: { [name]: 'auth.client_token' } } : {}
  script.ask({ post: `auth/userpass/login/${user}`, node: script.node(), token: 'none', body: { password }, ...save })
  if (password === 'wrong') return
  script.tokens.push(name)
  for (let times = dice.between(1, 2); times > 0; times -= 1) use(script, name)
}

function renew(script: Script): void {
  const { dice } = script
  const token = dice.happens(0.5)
    ? create(script, { ttl: '2s', ...(dice.happens(0.6) ? { explicit_max_ttl: '3s' } : {}) }, null)
    : someToken(script)
  if (token === null) return use(script, null)
  if (dice.happens(0.5)) script.add({ wait: dice.pick(['500ms', '1500ms']) })
  const body = dice.happens(0.5) ? { body: { increment: dice.pick(['1s', '10s', '10s']) } } : {}
  script.ask({ post: 'auth/token/renew-self', node: dice.happens(0.5) ? 'active' : script.node(), token, ...body })
  if (dice.happens(0.5)) script.add({ wait: dice.pick(['500ms', '1500ms', '2500ms']) })
  for (let times = dice.between(1, 3); times > 0; times -= 1) use(script, token)
}

function limited(script: Script): void {
  const { dice } = script
  const uses = dice.between(1, 3)
  const token = create(script, { num_uses: uses }, null)
  if (dice.happens(0.5)) script.add({ wait_until: 'applied', node: 'standby' })
  for (let times = uses + dice.between(0, 2); times > 0; times -= 1) use(script, token)
}

function batch(script: Script): void {
  const { dice } = script
  const orphan = dice.happens(0.5) ? { no_parent: true } : {}
  const parent = dice.happens(0.6) ? create(script, {}, null) : null
  if (dice.happens(0.5)) script.add({ wait_until: 'applied', node: 'standby' })
  const token = create(script, { type: 'batch', ttl: dice.pick(['2s', '1h']), ...orphan }, parent)
  if (dice.happens(0.5)) script.ask({ put: 'secret/data/b', node: 'active', body: { data: { v: 1 } } })
  for (let times = dice.between(1, 3); times > 0; times -= 1) use(script, token)
  if (dice.happens(0.3)) script.ask({ post: 'auth/token/renew-self', node: script.node(), token })
  if (parent !== null && dice.happens(0.4)) {
    script.ask({ post: 'auth/token/revoke-self', node: script.node(), token: parent })
    use(script, token)
  }
}

function forged(script: Script): void {
  const { dice } = script
  const of = create(script, {}, null)
  const name = script.name('f')
  script.forge({ name, of, change: dice.pick(FORGERY_CHANGES) })
  if (dice.happens(0.3)) script.add({ wait_until: 'applied', node: 'standby' })
  for (let times = dice.between(1, 3); times > 0; times -= 1) use(script, name)
}

function cubbyhole(script: Script): void {
  const token = someToken(script) ?? create(script, {}, null)
  script.ask({ put: 'cubbyhole/mine', node: script.node(), token, body: { v: 1 } })
  script.ask({ get: 'cubbyhole/mine', node: script.node(), token })
}

function wait({ dice, add }: Script): void {
  add({ wait: dice.pick(['1ms', '30ms', '300ms', '1200ms', '2500ms']) })
}

function catchUp({ dice, add }: Script): void {
  add({ wait_until: 'applied', node: dice.happens(0.5) ? 'standby' : 'n1' })
}

/** Creating a token takes up to this many log entries, for its accessor, the token itself and its lease. */
const TOKEN_ENTRIES = 3

/**
 * Adds steps in which a standby applies the log entries of a new token one at a time. After each entry, a client sends
 * requests with the token or its index to that standby.
 */
function entryByEntry(script: Script): void {
  const { dice } = script
  const client = script.client()
  const link = 'n0->n1'
  script.add({ lag: '0s', link })
  for (let tokens = dice.between(1, 2); tokens > 0; tokens -= 1) {
    const [token, index] = [script.name('t'), script.name('i')]
    const body = { policies: ['app', 'default'] }
    const save = { [token]: 'auth.client_token', [index]: 'index' }
    script.add({ wait_until: 'applied', node: 'n1' })
    script.add({ hold: link })
    script.ask({ post: 'auth/token/create-orphan', node: 'active', body, save })
    script.tokens.push(token)
    for (let entry = 1; entry <= TOKEN_ENTRIES; entry += 1) {
      script.add({ hold: link, after: 1 })
      script.ask({ get: 'auth/token/lookup-self', node: 'n1', token }, client)
      if (entry < TOKEN_ENTRIES) script.ask({ get: 'secret/data/app', node: 'n1', index }, client)
    }
    script.add({ release: link })
  }
}

/** Adds steps that renew a token beyond its explicit max TTL, and then use it after that TTL. */
function pastTheMaximum(script: Script): void {
  const { dice } = script
  const token = create(script, { ttl: '2s', explicit_max_ttl: '3s' }, null, 'active')
  script.add({ wait: '1500ms' })
  script.ask({ post: 'auth/token/renew-self', node: 'active', token, body: { increment: '10s' } })
  script.add({ wait: dice.pick(['1700ms', '2500ms']) })
  use(script, token, dice.happens(0.6) ? 'active' : script.node())
}

/** Adds steps in which one client reads a secret on one node repeatedly, with writes of that secret in between. */
function readAgain(script: Script): void {
  const { dice } = script
  const secret = dice.pick(['secret/data/b', 'secret/data/c'])
  const node = dice.happens(0.7) ? 'n1' : script.node()
  const client = script.client()
  for (let times = dice.between(2, 3); times > 0; times -= 1) {
    script.ask({ put: secret, node: script.node(), body: { data: { v: dice.between(1, 9) } } })
    if (dice.happens(0.6)) script.add({ wait_until: 'applied', node: 'standby' })
    for (let reads = dice.between(1, 3); reads > 0; reads -= 1) script.ask({ get: secret, node }, client)
  }
}
