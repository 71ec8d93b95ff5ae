import { expect, test } from 'vitest'
import { probe, watchNode } from './probing.ts'

test.each([
  [[], 'no address'],
  [['--duration', '30'], 'with its unit'],
  [['--duration', '200h'], 'from 1s to 168h'],
  [['--rate', '1000'], 'from 10 to 200'],
  [['--write', 'secret/*'], '--write needs an API path'],
])('%j is refused', async (words, error) => {
  expect(await probe(words)).toMatchObject({ code: 4, out: '', text: expect.stringContaining(error) })
})

test('a server that is no Vault gets no token, and no file is replaced', async (context) => {
  const { address, requests } = await watchNode(context, '', { refuse: () => 404 })
  const { code, text, files } = await probe([address, '--write', 'secret/data/a', '--save', 'lag.json'], {
    VAULT_TOKEN: 't',
  })
  expect([code, files.size]).toEqual([4, 0])
  expect(text).toContain('does not answer like a Vault (404')
  expect(requests.map(({ token }) => token)).toEqual([undefined])
})
