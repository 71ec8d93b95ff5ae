import { createRandomStreams, createFakeCrypto } from '@fourtwelve/simulation'
import { encodeIndexState, walIndex } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { anyCodePoint } from '../../../../../test/kit/any-code-point.ts'
import { decodeIndex } from '@fourtwelve/explain'
import { command } from '../../memory-io.ts'

const crypto = createFakeCrypto('indexes', createRandomStreams(1).stream('indexes'))
const CLUSTER = '9f82e03b-71fb-97a6-9c5a-46fa6715d6e4'
const HEADER = encodeIndexState(crypto, CLUSTER, walIndex(1000), walIndex(7))
const header = (state: string): string => Buffer.from(state).toString('base64')

const decode = (value: string, ...flags: string[]): ReturnType<typeof command> =>
  command(['index', 'decode', value, ...flags])

describe('fourtwelve index decode', () => {
  it('decodes a value without a key', async () => {
    const { code, out } = await decode(HEADER, '--json')
    expect(code).toBe(0)
    expect(JSON.parse(out)).toEqual({
      product: 'vault',
      version: 'v1',
      cluster_id: CLUSTER,
      local_index: 1000,
      replicated_index: 7,
      hmac: expect.stringMatching(/^[0-9a-f]{64}$/),
    })
  })

  it('decodes a value from Vault', async () => {
    const vaultHeader =
      'djE6OWY4MmUwM2ItNzFmYi05N2E2LTljNWEtNDZmYTY3MTVkNmU0OjEwMDA6MDo2NTI0MjhkZTY3MjM2YWExMzRjODY4MjM4MzllMWUzMjA5MTkwYmNlZTNlOGIwOGNmMWIwM2E0NGUzMGRiODJh'
    expect(JSON.parse((await decode(vaultHeader, '--json')).out)).toEqual({
      product: 'vault',
      version: 'v1',
      cluster_id: CLUSTER,
      local_index: 1000,
      replicated_index: 0,
      hmac: '652428de67236aa134c86823839e1e3209190bcee3e8b08cf1b03a44e30db82a',
    })
  })

  it('prints an index above 2^53-1 as a string', async () => {
    const { out } = await decode(header(`v1:c:18446744073709551615:0:${'00'.repeat(32)}`), '--json')
    expect(JSON.parse(out)).toMatchObject({ local_index: '18446744073709551615' })
  })

  it('explains which index a node needs, and what happens without it', async () => {
    const { out } = await decode(HEADER)
    expect(out).toContain(CLUSTER)
    expect(out).toContain('applied WAL index 1000.')
    expect(out).toContain('412')
    expect(out).toContain('forward-active-node')
    expect(out).toContain('Every node of another cluster returns 412')
    // On a performance secondary, the primary may be ahead of the cluster's own log.
    const { out: ofSecondary } = await decode(encodeIndexState(crypto, CLUSTER, walIndex(7), walIndex(1000)))
    expect(ofSecondary).toMatch(/applied WAL index 7, and\s+index\s+1000 of the primary cluster/)
  })

  it.each([
    ['an empty text', '', /empty/],
    ['a token', 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX', /token decode/],
    ['a sentence', 'a b c', /has no X-Vault-Index header.*fourtwelve explain/],
    ['text that is not base64', 'a!c', /invalid full state header format/],
    ['a version that Vault does not write', header(`v2:c:1:0:${'00'.repeat(32)}`), /invalid state header format/],
    ['an index that is not a number', header(`v1:c:x:0:${'00'.repeat(32)}`), /invalid local index/],
  ])('rejects %s with the reason', async (_, value, why) => {
    const { code, out, err } = await decode(value)
    expect({ code, out }).toEqual({ code: 4, out: '' })
    expect(err).toMatch(why)
  })

  it('rejects a header that was cut off, at any length', async () => {
    for (let length = 4; length < HEADER.length; length++) {
      expect(decodeIndex(HEADER.slice(0, length))).toEqual({ error: expect.stringContaining('cut off') })
    }
    expect(await decode(HEADER.slice(0, 80))).toMatchObject({ code: 4, out: '' })
  })

  it('reads a pasted header line from standard input', async () => {
    const ended = await command(['index', 'decode', '-', '--json'], { input: `x-vault-index: ${HEADER}\r\n` })
    expect(JSON.parse(ended.out)).toMatchObject({ local_index: 1000 })
  })

  it('never throws', () => {
    fc.assert(
      fc.property(fc.oneof(fc.string({ unit: anyCodePoint }), fc.base64String(), fc.string().map(header)), (value) => {
        expect(Object.keys(decodeIndex(value)).length).toBeGreaterThan(0)
      }),
    )
  })
})
