/** Runs a plugin as a backend: narrows the context of each request, and does what the plugin's outcome asks for. */

import type {
  OperationSpec as PluginOperation,
  Outcome as PluginOutcome,
  PathSpec as PluginPath,
  Plugin,
  PluginContext,
} from '@fourtwelve/vault-sdk'
import { failedLogin, isLocked, isLockoutEnabled } from '../auth/lockout.ts'
import { loginOutcome } from '../auth/login.ts'
import { bodyOf, pathBelowMount, put, type RequestContext } from '../backend/context.ts'
import type { OperationSpec, PathSpec } from '../backend/path-spec.ts'
import { compilePaths, type Backend, type PathTable } from '../backend/path-table.ts'
import { WritableView } from '../backend/storage-view.ts'
import { queueEvent } from '../events/publish.ts'
import { keysPublishedAt } from '../identity/tokens/own-keys.ts'
import { issueSecret } from '../leases/issue-secret.ts'
import type { Outcome } from '../messages/outcome.ts'
import { admitWrite, OVERLOADED_BY_TOKENS } from '../state/overload.ts'
import { canRevoke, createCleanupJob, TOO_MANY_REVOCATIONS } from '../state/revoke-job.ts'
import { isAmong, isEnterprise } from '../state/version.ts'
import { mountPrefix } from '../storage/keys.ts'
import { startJob } from '../tokens/revoke-tree.ts'
import { limitsOf } from '../tokens/ttl.ts'

export function adaptPlugin({ type, paths }: Plugin): Backend {
  const tables = new WeakMap<readonly PluginPath[], PathTable>()
  function compile(specs: readonly PluginPath[]): PathTable {
    let table = tables.get(specs)
    if (table === undefined) tables.set(specs, (table = compilePaths(specs.map(adaptPath))))
    return table
  }
  return { type, paths: (options) => compile(paths(options)) }
}

function adaptPath({ operations, exists, ...traits }: PluginPath): PathSpec {
  const adapted = Object.entries(operations).map(([name, operation]) => [name, adaptOperation(operation)] as const)
  const spec = { ...traits, operations: Object.fromEntries(adapted) }
  return exists === undefined ? spec : { ...spec, exists: (context) => exists(narrow(context)) }
}

function adaptOperation({ writesIf, handle, ...traits }: PluginOperation<PluginContext, PluginOutcome>): OperationSpec {
  const operation = { ...traits, handle: (context: RequestContext) => callPlugin(context, handle) }
  return writesIf === undefined ? operation : { ...operation, writesIf: (context) => writesIf(narrow(context)) }
}

function narrow(context: RequestContext): PluginContext {
  const { node, now, crypto } = context.turn
  return {
    storage: new WritableView(context, mountPrefix(context.mount)),
    now,
    crypto,
    path: pathBelowMount(context),
    params: context.params,
    data: context.data,
    body: bodyOf(context),
    remoteAddress: context.request.http.remoteAddress,
    displayName: context.token?.entry.displayName ?? '',
    mountUuid: context.mount.uuid,
    limits: limitsOf(node.config, context.mount),
    isActive: node.role === 'active',
    isAmong: (servers) => isAmong(node.config, servers),
    isEnterprise: isEnterprise(node.config),
    admitLogin: () => (admitWrite(context.turn) ? null : OVERLOADED_BY_TOKENS),
    isLockoutEnabled: isLockoutEnabled(context),
    isLocked: (alias) => isLocked(context, alias),
    keysPublishedAt: (url) => keysPublishedAt(node, url, now),
    sendEvent: (event) => queueEvent(context, event),
  }
}

function callPlugin(context: RequestContext, handle: (context: PluginContext) => PluginOutcome): Outcome {
  const outcome = handle(narrow(context))
  switch (outcome.kind) {
    case 'login':
      return loginOutcome(context, outcome)
    case 'failed-login':
      return failedLogin(context, outcome.alias, outcome.response)
    case 'lease':
      return issueSecret(context, outcome)
    case 'delete': {
      const { turn, mount, request } = context
      if (!canRevoke(turn.node)) return TOO_MANY_REVOCATIONS
      for (const key of outcome.keys) put(context, mountPrefix(mount) + key, null)
      startJob(turn, createCleanupJob([mountPrefix(mount) + outcome.prefix], [].values(), request))
      return { kind: 'later' }
    }
    default:
      return outcome
  }
}
