/** The code blocks that documentation.test.ts writes into the documents, by the name in their marker. */

import {
  SNIPPETS,
  writeBatchCreationSnippet,
  writeBatchRoleSnippet,
  writeSidecarSnippet,
  writeWalWaitSnippet,
} from '@fourtwelve/comparison'

const ROLE = { role: 'YOUR_ROLE', namespace: '' }

const BLOCKS = [
  ['the environment', 'sh', SNIPPETS.envRetry5],
  ['curl', 'sh', SNIPPETS.curlRetry],
  ['hvac retries', 'python', SNIPPETS.hvacRetry5],
  ['Go retries', 'go', SNIPPETS.goFastRetry],
  ['hvac with the index', 'python', SNIPPETS.hvacReadYourWrites],
  ['Go with the index', 'go', SNIPPETS.goReadYourWritesRetry5],
  ['forwarding by header', 'hcl', SNIPPETS.forwardingByHeader],
  ['new tokens', 'hcl', SNIPPETS.newTokenForwarding],
  ['plain standbys', 'hcl', SNIPPETS.disablePerformanceStandby],
  ['a longer wait', 'hcl', writeWalWaitSnippet('10s')],
  ['Agent', 'hcl', writeSidecarSnippet('agent', 'retry')],
  ['the active node', 'haproxy', SNIPPETS.activeOnly],
  ['the active Service', 'yaml', SNIPPETS.activeServiceAddress],
  ['sticky sessions', 'haproxy', SNIPPETS.sticky],
  ['an AppRole', 'sh', writeBatchRoleSnippet({ ...ROLE, type: 'approle', mount: 'approle' }, '10m')],
  ['a JWT role', 'sh', writeBatchRoleSnippet({ ...ROLE, type: 'jwt', mount: 'jwt' }, '10m')],
  [
    'a created token',
    'sh',
    writeBatchCreationSnippet({ path: 'auth/token/create', body: { policies: ['app'], ttl: '10m' } }),
  ],
] as const

export const CODE_BLOCKS = Object.fromEntries(
  BLOCKS.map(([name, language, { where, text, tested }]) => {
    const comment = language === 'go' ? '//' : '#'
    return [
      `lines for ${name}`,
      `\`\`\`${language}\n${comment} In ${where}.\n${comment} Tested ${tested}.\n${text}\n\`\`\`\n`,
    ]
  }),
)
