/** CI cannot install gems. To run this file, install the gem `vault`, or put its lib folder in RUBYLIB. */

import { SNIPPETS } from '@fourtwelve/comparison'
import { describe } from 'vitest'
import { lacks } from '../kit/skip.ts'
import { checkClient, useTlsCluster } from './client-checks.ts'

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
})
