/** What the user's token must be allowed to do for a plan. */

import { isAuthMount, PREFIX_START, systemPathOf } from '../sandbox/layout.ts'
import { writeRule } from '../sandbox/policy-text.ts'
import type { Plan } from './check-scenario.ts'

export interface Need {
  /** The path as a policy pattern that fits every run. */
  readonly pattern: string
  /** A path of this run that matches the pattern, on which the token's capabilities are checked. */
  readonly path: string
  readonly capabilities: readonly string[]
}

const ANY_ID = '00000000-0000-0000-0000-000000000000'
const ANY_RUN = `${PREFIX_START}*`

export function listNeeds({ layout, ofUser }: Plan): readonly Need[] {
  const exact = (path: string, ...capabilities: readonly string[]): Need => ({ pattern: path, path, capabilities })
  const uses = (start: string): boolean => ofUser.some(({ path }) => path.startsWith(start))
  const ofRun = (path: string, ...capabilities: readonly string[]): Need => ({
    pattern: path.slice(0, path.indexOf(layout.prefix)) + ANY_RUN,
    path,
    capabilities,
  })
  const forLogins: readonly Need[] = [
    exact('identity/lookup/entity', 'update'),
    {
      pattern: 'identity/entity/id/*',
      path: `identity/entity/id/${ANY_ID}`,
      capabilities: uses('identity/') ? ['read', 'update', 'delete'] : ['delete'],
    },
    { pattern: `sys/locked-users/+/unlock/*`, path: 'sys/locked-users/a/unlock/a', capabilities: ['update'] },
  ]
  return [
    exact('auth/token/lookup-self', 'read'),
    exact('sys/capabilities-self', 'update'),
    exact('auth/token/create', 'update', 'sudo'),
    ...['revoke', 'lookup', 'renew']
      .map((verb) => `auth/token/${verb}-accessor`)
      .flatMap((path, at) => (at === 0 || uses(path) ? [exact(path, 'update')] : [])),
    ...Array.from(layout.policies, (name) => ofRun(`sys/policies/acl/${name}`, 'create', 'read', 'update', 'delete')),
    ...layout.mounts.map((mount) =>
      ofRun(systemPathOf(mount), 'create', 'read', 'update', 'delete', ...(isAuthMount(mount) ? ['sudo'] : [])),
    ),
    ...(layout.mounts.some(isAuthMount) ? forLogins : []),
  ]
}

export const writeNeededPolicy = (needs: readonly Need[]): string =>
  [...new Set(needs.map(({ pattern, capabilities }) => writeRule(pattern, capabilities)))].join('\n')
