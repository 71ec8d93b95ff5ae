/** CI cannot install gems. To run this file, install the gem `vault`, or put its lib folder in RUBYLIB. */

import { LINES } from '@fourtwelve/comparison'
import { describe } from 'vitest'
import { lacks } from '../skip.ts'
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
  ['vault-ruby-retry', LINES.rubyRetry],
  ['vault-ruby-retry-20', LINES.rubyRetry20],
] as const)('%s', (preset, lines) => {
  checkClient(useTlsCluster(), preset, () => ['ruby', '-rvault', '-e', writeProgram(lines)])
})
