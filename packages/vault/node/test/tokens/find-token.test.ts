import { micros, MICROS_PER_SECOND, sealBatchToken, type Micros, type WalEntry } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { batchEntry } from '../../../../../test/kit/batch-entry.ts'
import type { NodeState } from '../../dist/state/node-state.js'
import { oneNode } from '../one-node.ts'
import { textAt } from '../reply-parts.ts'
import { tokenKey, tokenLeaseKey } from '../../dist/storage/keys.js'
import { findByAccessor, findBySaltedId, findToken } from '../../dist/tokens/find-token.js'
import { mintToken, sealToken, type MintedToken } from '../../dist/tokens/mint-token.js'
import { REVOCATION_PENDING, type NewToken } from '../../dist/records/token-entry.js'
import { write } from '../../dist/state/turn.js'
import { activeNode, crypto, inTurn, newToken, NOW, show, standbyNode } from './bare-node.ts'

const after = (seconds: number): Micros => micros(NOW + seconds * MICROS_PER_SECOND)

function mint(node: NodeState, token: NewToken): MintedToken & { readonly entries: readonly WalEntry[] } {
  const minted: MintedToken[] = []
  const entries = inTurn(node, (turn) => {
    minted.push(token.type === 'service' ? mintToken(turn, 1, token) : sealToken(turn, token))
  })
  const [only] = minted
  if (only === undefined) throw new Error('no token was created')
  return { ...only, entries }
}

describe('a service token', () => {
  it('is found by its signed form and by the inner one', () => {
    const node = activeNode()
    const { presented, entry, lease } = mint(node, newToken())
    expect(findToken(node, crypto, NOW, presented)).toEqual({ kind: 'found', token: { presented, entry, lease } })
    expect(findBySaltedId(node, NOW, entry.saltedId)).toMatchObject({ kind: 'found', token: { presented: '', entry } })
    expect(findByAccessor(node, NOW, entry.accessor)).toMatchObject({ kind: 'found', token: { presented: '', entry } })
  })

  it('becomes visible on a standby write by write: absent, absent, absent, without its lease, found', () => {
    const standby = standbyNode()
    const { presented, entries, entry } = mint(activeNode(), newToken({ parent: 'hparent' }))
    const kinds = [findToken(standby, crypto, NOW, presented).kind]
    for (const one of entries) {
      show(standby, [one])
      kinds.push(findToken(standby, crypto, NOW, presented).kind)
    }
    expect(kinds).toEqual(['absent', 'absent', 'absent', 'lease-missing', 'found'])
    expect(standby.revocations).toEqual([])
    expect(findByAccessor(standbyNode(), NOW, entry.accessor)).toBeNull()
  })

  it('with an accessor and no entry yet is absent, not unknown', () => {
    const standby = standbyNode()
    const { entries, entry } = mint(activeNode(), newToken())
    show(standby, entries.slice(0, 1))
    expect(findByAccessor(standby, NOW, entry.accessor)).toEqual({ kind: 'absent' })
  })

  it('is expired when its own lease has ended, on any node', () => {
    const node = activeNode()
    const { presented } = mint(node, newToken({ ttl: 10 }))
    expect(findToken(node, crypto, micros(after(10) - 1), presented).kind).toBe('found')
    expect(findToken(node, crypto, after(10), presented)).toEqual({ kind: 'absent' })
    expect(findToken(node, crypto, after(10), presented, { tainted: true })).toEqual({ kind: 'absent' })
  })

  it('that spent its last use is found only by callers that ask for such tokens', () => {
    const node = activeNode()
    const { presented, entry } = mint(node, newToken())
    inTurn(node, (turn) => write(turn, 0, tokenKey(entry.saltedId), { ...entry, numUses: REVOCATION_PENDING }))
    expect(findToken(node, crypto, NOW, presented)).toEqual({ kind: 'absent' })
    expect(findToken(node, crypto, NOW, presented, { tainted: true }).kind).toBe('found')
  })

  it('without a lease on the active node is invalid, and looking it up changes nothing', () => {
    const node = activeNode()
    const { presented, entry } = mint(node, newToken())
    inTurn(node, (turn) => write(turn, 0, tokenLeaseKey(entry), null))
    expect(findToken(node, crypto, NOW, presented)).toEqual({ kind: 'absent' })
    expect(node.revocations).toEqual([])
  })

  it('that is root and never expires needs no lease', () => {
    const node = standbyNode()
    const { presented, entries } = mint(activeNode(), newToken({ policies: ['root'], ttl: 0 }))
    show(node, entries.slice(0, 2))
    expect(findToken(node, crypto, NOW, presented)).toMatchObject({ kind: 'found', token: { lease: null } })
  })

  it.each(['', 'hvs.', 'hvs.unknown', `hvs.${'A'.repeat(95)}`, `hvs.${'!'.repeat(95)}`, 's.x', 'anything at all'])(
    'is not found under %j',
    (text) => {
      expect(findToken(activeNode(), crypto, NOW, text)).toEqual({ kind: 'absent' })
    },
  )
})

describe('a batch token', () => {
  const BATCH = newToken({ type: 'batch', leased: false, renewable: false, meta: { a: 'b' }, entityId: 'e', ttl: 60 })

  it('is decoded from its own text, with whole seconds', () => {
    const { presented, entry } = mint(activeNode(), BATCH)
    expect(findToken(standbyNode(), crypto, NOW, presented)).toEqual({
      kind: 'found',
      token: { presented, entry, lease: null },
    })
  })

  it('expires after its TTL', () => {
    const { presented } = mint(activeNode(), BATCH)
    expect(findToken(standbyNode(), crypto, micros(after(60) - 1), presented).kind).toBe('found')
    expect(findToken(standbyNode(), crypto, after(60), presented)).toEqual({ kind: 'absent' })
  })

  it('with a parent is valid where the parent is applied, and as long as the parent exists', () => {
    const active = activeNode()
    const parent = mint(active, newToken({ ttl: 30 }))
    const { presented } = mint(active, { ...BATCH, parent: parent.entry.saltedId })
    const standby = standbyNode()
    expect(findToken(standby, crypto, NOW, presented)).toEqual({ kind: 'absent' })
    show(standby, parent.entries.slice(0, -1))
    expect(findToken(standby, crypto, NOW, presented)).toEqual({ kind: 'lease-missing' })
    show(standby, parent.entries)
    expect(findToken(standby, crypto, NOW, presented).kind).toBe('found')
    expect(findToken(standby, crypto, after(30), presented)).toEqual({ kind: 'absent' })
  })

  it('is as long as scanners for secrets expect', () => {
    const node = oneNode()
    const body = { type: 'batch', policies: ['default'], ttl: '1h' }
    const token = textAt(node.ask('POST', 'auth/token/create', body), 'auth.client_token')
    expect(token.length).toBeGreaterThanOrEqual(136)
    expect(token.length).toBeLessThanOrEqual(146)
    expect(token).toMatch(/^hvb\.AAAAAQ[\w-]{132,}$/) // gitleaks and others
  })

  it('has no metadata if it was created with an empty map', () => {
    const node = oneNode()
    const body = { type: 'batch', policies: ['default'], meta: {} }
    const token = textAt(node.ask('POST', 'auth/token/create', body), 'auth.client_token')
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, token).body).toMatchObject({ data: { meta: null } })
  })

  it('is decoded with its older prefix too', () => {
    const { presented } = mint(activeNode(), BATCH)
    expect(findToken(standbyNode(), crypto, NOW, presented.replace('hvb.', 'b.')).kind).toBe('found')
  })

  it('is unknown if it was changed, or encrypted with another key', () => {
    const { presented } = mint(activeNode(), BATCH)
    const changed = presented.slice(0, -3) + (presented.endsWith('AAA') ? 'BBB' : 'AAA')
    const elsewhere = sealBatchToken(crypto, batchEntry({ namespaceId: 'other' }))
    for (const text of [changed, `${presented}x`, 'hvb.', 'b.x', elsewhere]) {
      expect(findToken(activeNode(), crypto, NOW, text)).toEqual({ kind: 'absent' })
    }
  })
})
