/** CI cannot install gems. To run this file, install the gem `vault`, or put its lib folder in RUBYLIB. */

import { SNIPPETS } from '@fourtwelve/comparison'
import { describe, test } from 'vitest'
import { lacks } from '../../kit/skip.ts'
import { checkClient, expectOwnRetry, useTlsCluster } from './client-checks.ts'

const writeProgram = ({ text }: { text: string }) => `
client = Vault::Client.new
def Kernel.sleep(seconds)
  warn "wait #{seconds}"
  $stdin.gets
end
${text}
ARGV.each_slice(2) do |path, body|
  p(body.empty? ? client.logical.read(path).data : client.post("/v1/#{path}", body))
end
`

describe.skipIf(lacks('ruby', '-rvault', '-e', 'Vault')).each([
  ['vault-ruby-retry', SNIPPETS.rubyRetry],
  ['vault-ruby-retry-20', SNIPPETS.rubyRetry20],
] as const)('%s', (preset, lines) => {
  checkClient(useTlsCluster(), preset, () => ['ruby', '-rvault', '-e', writeProgram(lines)])

  test.each([
    ['{ max: 9 }', 'attempts: 9'],
    ['{ max: 9, min: 10ms, max_wait: 300ms }', 'attempts: 9, base: 0.01, max_wait: 0.3'],
  ])('with the retry %s waits as vault-ruby does with %s', (retry, settings) => {
    const text = lines.text.replace(/(?<=MissingRequiredStateError)[^)]*/, `, ${settings}`)
    return expectOwnRetry(preset, retry, ['ruby', '-rvault', '-e', writeProgram({ text })])
  })
})
