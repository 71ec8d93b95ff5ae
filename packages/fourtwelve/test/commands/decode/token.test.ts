import { createRandomStreams, createFakeCrypto } from '@fourtwelve/simulation'
import { encodeServiceToken, epoch, randomBase62, sealBatchToken, walIndex } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { anyCodePoint } from '../../../../../test/kit/any-code-point.ts'
import { batchEntry } from '../../../../../test/kit/batch-entry.ts'
import { decodeToken } from '@fourtwelve/explain'
import { command } from '../../memory-io.ts'

const crypto = createFakeCrypto('tokens', createRandomStreams(1).stream('tokens'))
const BODY = 'ABCDEFGHIJKLMNOPQRSTUVWX'
/** A token in the format of Vault: inner hvs.ABC...X, index 380329, epoch 1. */
const VECTOR = 'hvs.CAESIBXdzAQXinT8XaUGowIwJPfAgoih8vNxEbeowi_8jNqDGiQKHGh2cy5BQkNERUZHSElKS0xNTk9QUVJTVFVWV1gQqZsXGAE'

const decode = (token: string, ...flags: string[]): ReturnType<typeof command> =>
  command(['token', 'decode', token, ...flags])
const facts = async (token: string): Promise<unknown> => JSON.parse((await decode(token, '--json')).out)

describe('fourtwelve token decode', () => {
  it('decodes a server-side consistent token without a key', async () => {
    expect(await facts(VECTOR)).toEqual({
      product: 'vault',
      type: 'service',
      format: 'server-side consistent',
      version: 1,
      inner: `hvs.${BODY}`,
      namespace: 'root',
      local_index: 380_329,
      index_epoch: 1,
      length: 103,
      hmac: '15ddcc04178a74fc5da506a3023024f7c08288a1f2f37111b7a8c22ffc8cda83',
    })
  })

  it('explains which index a node needs, without printing the token', async () => {
    const { code, out } = await decode(VECTOR)
    expect(code).toBe(0)
    expect(out).toMatch(/WAL index +380329\n +index epoch +1\n/)
    expect(out).toContain('412 "required index state not present"')
    expect(out).toContain('allow_forwarding_via_token')
    expect(out).toContain('The HMAC is not verified')
    expect(out).not.toContain(BODY)
    expect(out).not.toContain('CAESI')
  })

  it('explains what another cluster returns', async () => {
    expect((await decode(VECTOR)).out).toMatch(/In another cluster .* 412 until .*\s+.*then 403/)
    const { out } = await decode(sealBatchToken(crypto, batchEntry()))
    expect(out).toMatch(/Another cluster\s+always returns 403/)
    expect(out).toContain('"no_parent": true')
  })

  it('finds the namespace in the inner token', async () => {
    const token = encodeServiceToken(crypto, `hvs.${BODY}.gsudz`, walIndex(7), epoch(0))
    expect(await facts(token)).toMatchObject({ namespace: 'gsudz', local_index: 7, index_epoch: 0 })
  })

  it('prints an index above 2^53-1 as a string', async () => {
    const inner = [0x0a, 28, ...Buffer.from(`hvs.${BODY}`)]
    const highest = [0x10, ...Array.from({ length: 9 }, () => 0x80), 0x01]
    const signed = [...inner, ...highest]
    const bytes = [0x08, 1, 0x12, 32, ...crypto.mac(Uint8Array.from(signed)), 0x1a, signed.length, ...signed]
    const token = `hvs.${Buffer.from(bytes).toString('base64url')}`
    expect(await facts(token)).toMatchObject({ local_index: '9223372036854775808' })
    expect((await decode(token)).out).toMatch(/WAL index +9223372036854775808\n/)
  })

  it('decodes every token that the cluster creates', async () => {
    fc.assert(
      fc.property(fc.nat(), fc.nat({ max: 9 }), (index, counter) => {
        const inner = `hvs.${randomBase62(crypto, 24)}`
        const decoded = decodeToken(encodeServiceToken(crypto, inner, walIndex(index), epoch(counter)))
        expect(decoded).toMatchObject({ fields: { inner, local_index: index, index_epoch: counter } })
      }),
    )
  })

  it.each([
    ['a short token', `hvs.${BODY}`, { type: 'service', format: 'short', namespace: 'root', length: 28 }],
    ['a short token of a namespace', `hvs.${BODY}.gsudz`, { type: 'service', format: 'short', namespace: 'gsudz' }],
    ['a batch token', sealBatchToken(crypto, batchEntry()), { type: 'batch', format: 'batch', version: 2 }],
    ['a recovery token', `hvr.${BODY}`, { type: 'recovery', format: 'short' }],
    ['a legacy service token', `s.${BODY}`, { type: 'service', format: 'legacy' }],
    ['a legacy recovery token', `r.${BODY}`, { type: 'recovery', format: 'legacy' }],
  ])('recognizes %s', async (_, token, expected) => {
    expect(await facts(token)).toMatchObject({ local_index: null, index_epoch: null, hmac: null, ...expected })
    expect((await decode(token)).code).toBe(0)
  })

  it.each([
    ['an empty text', '', /empty/],
    ['a sentence', 'not a token', /has no token.*fourtwelve explain/],
    ['a token that was cut off', VECTOR.slice(0, 60), /cut off/],
    ['a token cut off at its beginning', VECTOR.slice(0, 20), /cut off/],
    ['a damaged token', `${VECTOR.slice(0, 50)}!${VECTOR.slice(51)}`, /damaged/],
    ['a damaged batch token', 'hvb.AAAA', /damaged/],
    ['a batch token as short as a service token', `hvb.${BODY}`, /damaged batch token/],
    ['a JWT', 'eyJhbGciOiJub25lIn0.eyJzdWIiOiJ4In0.', /JWT/],
    ['a value of X-Vault-Index', Buffer.from(`v1:c:1:0:${'00'.repeat(32)}`).toString('base64'), /index decode/],
    ['a text with dots', 'a.b.c', /not a Vault token format/],
    ['a custom ID', 'my-root', /not a Vault token format. A custom ID/],
    ['a hash from an audit log', `hmac-sha256:${'0a'.repeat(32)}`, /hash from an audit log.*cannot be recovered/],
    ['an accessor', BODY, /looks like an accessor/],
    ['something like an old token', 's.short', /not a token/],
  ])('rejects %s with the reason', async (_, token, why) => {
    const { code, out, err } = await decode(token)
    expect({ code, out }).toEqual({ code: 4, out: '' })
    expect(err).toMatch(why)
  })

  it('wraps the explanation to the width of the terminal', async () => {
    const { out } = await command(['token', 'decode', VECTOR], { isTerminal: true })
    expect(Math.max(...out.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80)
    expect(out).toContain('\n  ')
  })

  it('reads a token from standard input', async () => {
    const ended = await command(['token', 'decode', '-', '--json'], { input: `${VECTOR}\n` })
    expect(JSON.parse(ended.out)).toMatchObject({ local_index: 380_329 })
  })

  it('accepts a pasted header line', async () => {
    expect(await facts(`X-Vault-Token: ${VECTOR}`)).toMatchObject({ local_index: 380_329 })
  })

  it('never throws, and never repeats the token in an error', () => {
    const prefix = fc.constantFrom('', 'hvs.', 'hvs.CAESI', 'hvb.', 'hvb.AAAAAQ', 'hvr.', 's.', 'b.', 'r.')
    const rest = fc.oneof(
      fc.string({ unit: anyCodePoint }),
      fc.base64String(),
      fc.string({ unit: fc.constantFrom('A', 'Z', 'a', '0', '9', '-', '_', '.') }),
    )
    fc.assert(
      fc.property(prefix, rest, (start, secret) => {
        const decoded = decodeToken(start + secret)
        if (secret.length > 12 && 'error' in decoded) expect(decoded.error).not.toContain(secret)
        if (secret.length > 12 && 'lines' in decoded) expect(decoded.lines.join('\n')).not.toContain(secret)
      }),
    )
  })
})
