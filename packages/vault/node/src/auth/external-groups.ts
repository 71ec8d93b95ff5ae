/** A login makes its entity a member of exactly those external groups that the auth method names. */

import type { RequestId } from '../messages/resolved-request.ts'
import { hasName } from '../records/entity.ts'
import { changedGroup, groupIndex, type Group } from '../records/group.ts'
import { write, type Turn } from '../state/turn.ts'
import { groupKey } from '../storage/keys.ts'

interface GroupLogin {
  readonly entityId: string
  readonly mountAccessor: string
  readonly groups: readonly string[]
}

/**
 * Adds an entity to the external groups that its login named, and removes it from the mount's other groups. On a
 * standby, such a change throws.
 */
export function refreshExternalGroups(turn: Turn, request: RequestId, login: GroupLogin): void {
  for (const group of planExternalGroups(turn, login))
    write(turn, request, groupKey(group.id), changedGroup(group, turn.now))
}

/** Returns the external groups that a login changes, with their new members. */
export function planExternalGroups({ node }: Turn, { entityId, mountAccessor, groups }: GroupLogin): readonly Group[] {
  const { all, byMember } = groupIndex(node)
  const joined = byMember.get(entityId) ?? []
  return all.flatMap((group) => {
    const { alias } = group
    if (alias?.mountAccessor !== mountAccessor) return []
    const belongs = groups.some((name) => hasName(alias, name))
    if (belongs === joined.includes(group)) return []
    const others = group.memberEntityIds.filter((id) => id !== entityId)
    return [{ ...group, memberEntityIds: belongs ? [...others, entityId] : others }]
  })
}
