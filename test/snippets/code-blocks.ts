/** The code blocks that documentation.test.ts writes into the documents, by the name in their marker. */

import { LINES, writeBatchRoleLines, writeSidecarLines, writeWalWaitLines } from '@fourtwelve/comparison'

const ROLE = { role: 'YOUR_ROLE', namespace: '' }

const BLOCKS = [
  ['the environment', 'sh', LINES.envRetry5],
  ['curl', 'sh', LINES.curlRetry],
  ['hvac retries', 'python', LINES.hvacRetry5],
  ['Go retries', 'go', LINES.goFastRetry],
  ['hvac with the index', 'python', LINES.hvacReadYourWrites],
  ['Go with the index', 'go', LINES.goReadYourWritesRetry5],
  ['forwarding by header', 'hcl', LINES.forwardingByHeader],
  ['new tokens', 'hcl', LINES.newTokenForwarding],
  ['plain standbys', 'hcl', LINES.disablePerformanceStandby],
  ['a longer wait', 'hcl', writeWalWaitLines('10s')],
  ['Agent', 'hcl', writeSidecarLines('agent', 'retry')],
  ['the active node', 'haproxy', LINES.activeOnly],
  ['the active Service', 'yaml', LINES.activeServiceAddress],
  ['sticky sessions', 'haproxy', LINES.sticky],
  ['an AppRole', 'sh', writeBatchRoleLines({ ...ROLE, type: 'approle', mount: 'approle' }, '10m')],
  ['a JWT role', 'sh', writeBatchRoleLines({ ...ROLE, type: 'jwt', mount: 'jwt' }, '10m')],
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
