/** Checks the user's token. Invariant: a run writes nothing until the token has shown that it can also remove it. */

import { describeReply, isQuotaRefusal } from '@fourtwelve/real-cluster'
import { UserError } from '@fourtwelve/text'
import type { Plan } from '../plan/check-scenario.ts'
import { listNeeds, writeNeededPolicy } from '../plan/needs.ts'
import { allowMs, isSuccess, readField, type Operator } from './operator.ts'

const CHECK_MS_MAX = 10_000

/** Throws UserError unless the user's token has the type, TTL and capabilities that the plan needs. Writes nothing. */
export async function checkToken(operator: Operator, plan: Plan, signal: AbortSignal): Promise<void> {
  const needs = listNeeds(plan)
  const refuse = (problem: string): UserError =>
    new UserError(`${problem}. Nothing was written. The token needs this policy:\n\n${writeNeededPolicy(needs)}`)
  const mayGoOn = allowMs(CHECK_MS_MAX, signal)
  const self = await operator.send({ method: 'GET', path: 'auth/token/lookup-self', isRepeatable: true }, mayGoOn)
  if (isQuotaRefusal(self)) throw new UserError(`a quota refuses the check of the token: ${describeReply(self)}`)
  if (!isSuccess(self))
    throw refuse(`the token cannot look itself up (${describeReply(self)}): check it, and VAULT_NAMESPACE`)
  const [ttl, uses, type] = ['ttl', 'num_uses', 'type'].map((key) => readField(self, 'data', key))
  if (type === 'batch')
    throw new UserError('the token is a batch token, which cannot create tokens: use a service token')
  if (typeof uses === 'number' && uses !== 0)
    throw new UserError('the token has a limited number of uses, so it might not remove what it creates: use another')
  const { tokenSeconds } = plan.layout
  if (typeof ttl === 'number' && ttl > 0 && ttl < tokenSeconds)
    throw new UserError(
      `the token expires in ${ttl}s, so it might not remove what it creates: use one that lasts ${tokenSeconds / 60}m`,
    )

  const body = { paths: needs.map(({ path }) => path) }
  const granted = await operator.send(
    { method: 'POST', path: 'sys/capabilities-self', body, isRepeatable: true },
    mayGoOn,
  )
  if (isQuotaRefusal(granted)) throw new UserError(`a quota refuses the check of the token: ${describeReply(granted)}`)
  if (!isSuccess(granted)) throw refuse(`the token cannot ask what it may do (${describeReply(granted)})`)
  for (const { pattern, path, capabilities } of needs) {
    const listed = readField(granted, 'data', path)
    const has = (name: string): boolean => Array.isArray(listed) && listed.includes(name)
    const lacking = has('root') ? [] : capabilities.filter((name) => !has(name))
    if (lacking.length > 0) throw refuse(`the token lacks ${lacking.join(', ')} on ${pattern}`)
  }
}
