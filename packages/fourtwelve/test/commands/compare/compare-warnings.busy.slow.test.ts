import { main } from 'fourtwelve/commands'
import { expect, test } from 'vitest'
import { memoryIo } from '../../memory-io.ts'

const UNUSED_TOKEN = `
question: Does a new token work?
lag: 100ms
duration: 1s
clients:
  - name: app
    arrival: { rate: 2/s }
    flow:
      - { post: auth/token/create, save: { mine: auth.client_token } }
      - { get: auth/token/lookup-self }
`

test('compare warns of an unused token on the same screen as its verdict', async () => {
  const io = memoryIo({ files: { 'a.yaml': UNUSED_TOKEN } })
  await main(['compare', 'a.yaml', '--only', 'none', '--runs', '1', '--jobs', '1'], { ...io, stderr: io.stdout })
  expect(io.out()).toMatch(/Recommended: no change[^]*a\.yaml.*never uses its saved token "mine"/)
})
