import { expect, it } from 'vitest'
import { command } from '../memory-io.ts'

it.each([
  ['compare --mitigation go', '--only'],
  ['sweep --over lag=1s --mitigation=go', '--only'],
  ['sweep --lags 1s,2s', '--over lag='],
  ['sweep --over rate=1,2 --lags 1s,2s', '--over lag='],
  ['run a.yaml --only go', '--mitigation'],
  ['run a.yaml --over lag=1s,2s', '--set'],
  ['run a.yaml --stalls 5s/1h', '--set lag.spikes'],
  ['compare --for 5s', '--set duration='],
  ['compare --rounds 2', '--runs'],
  ['bench --lag 1s', '--lags'],
  ['bench --runs 2', '--rounds'],
  ['fuzz --duration 5s', '--for'],
  ['fuzz --runs 5', '--seeds'],
  ['probe --for 5s', '--duration'],
  ['playground --output a.html', '--out'],
  ['import a.log --out a.yaml', '--output'],
])('%s names %s', async (line, meant) => {
  const [name = '', ...words] = line.split(' ')
  const { code, err } = await command([name, ...words])
  expect(code).toBe(4)
  expect(err).toContain(`(Did you mean ${meant}`)
  expect((await command([name, '--help'])).out).toContain(`${meant.split(' ')[0]} <`)
})
