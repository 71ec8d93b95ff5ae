/** Tests how `grade` checks its flags and recognizes a client. */

import { expect, test } from 'vitest'
import { command } from '../../../fourtwelve/test/memory-io.ts'
import { recognizeClient } from '../dist/recognize-client.js'

test.each([
  [['--only', 'new-tokn'], 'Did you mean new-token?'],
  [['--skip', 'baseline'], 'all trials need the baseline'],
  [['--timeout', '0'], 'Use a time such as 30s'],
  [['--failover', 'slow'], 'Use one of quick, real'],
  [['--positions', '0'], 'Use an integer from 1 to 100'],
  [['--until', ' '], 'Give a shell command'],
  [['--until', 'REDACTED'], 'Reports leave'],
  [['--json', '--markdown'], 'cannot be used with'],
  [['--config', 'missing.yaml'], 'missing.yaml: cannot be read'],
])('rejects %j before it starts anything', async (flags, message) => {
  const { code, err } = await command(['grade', ...flags, '--', 'true'])
  expect([code, err]).toEqual([4, expect.stringContaining(message)])
})

test.each([
  [['python', 'app.py'], 'python-requests/2.34.2', 'hvac'],
  [['./deploy.sh'], 'curl/7.88.1', 'curl'],
  [['go', 'run', './cmd/vault'], 'Go-http-client/1.1', 'go'],
  [['sh', '-c', 'T=$(/usr/bin/vault login -token-only)'], 'Go-http-client/1.1', 'cli'],
  [['./deploy.sh'], 'Go-http-client/1.1', 'other'],
  [['cosign', 'sign'], 'Go-http-client/1.1', 'other'],
  [['ansible-playbook', 'site.yaml'], 'python-requests/2.34.2', 'ansible'],
  [['mvn', 'spring-boot:run'], 'Apache-HttpClient/5.4.4 (Java/17.0.15)', 'spring'],
  [['java', '-jar', 'app.jar'], 'Java-http-client/17.0.15', 'other'],
  [['tofu', 'apply'], 'Go-http-client/1.1', 'terraform'],
  [['vault', 'agent', '-config=agent.hcl'], 'Go-http-client/1.1', 'other'],
  [['./agent'], 'Vault Agent Templating/1.19.0', 'other'],
  [['gitlab-runner'], 'gitlab-runner 17.0', 'gitlab'],
  [['./apply'], 'OpenTofu/1.11.5', 'terraform'],
  [['node', 'app.js'], 'node', 'node'],
  [['node', 'app.js'], 'axios/1.7.0', 'other'],
])('recognizes %j with the user agent %s as %s', (words, userAgent, name) => {
  expect(recognizeClient({ userAgent, processes: [] }, words, '')).toBe(name)
})

test.each([
  [['/usr/bin/vault', 'read'], 'cli'],
  [['cosign', 'sign'], 'other'],
])('takes a script that mentions vault and is running %j for %s', (running, name) => {
  const words = ['sh', '-c', 'vault status; cosign sign']
  expect(recognizeClient({ userAgent: 'Go-http-client/1.1', processes: [words, running] }, words, '')).toBe(name)
})
