/** What clients, and an Agent or Proxy before them, can do about a 412. */

import {
  CLIENT_PRESETS,
  PROGRAMS,
  selectPrograms,
  type ClientPreset,
  type ProgramName,
  type RetryPreset,
} from '@fourtwelve/client'
import { DIALECT_NAMES } from '@fourtwelve/protocol'
import {
  dropOwnPolicies,
  findOwner,
  NO_RETRY_OVERRIDE,
  type ClientLoad,
  type Feature,
  type Scenario,
} from '@fourtwelve/scenario'
import { SNIPPETS, writeSidecarSnippet, type Snippet } from '../snippets/index.ts'
import { EFFORT, type Change } from './mitigation.ts'
import { listPrograms } from '../workloads/situation.ts'
import { eachClient, withReplication } from '../workloads/workload-changes.ts'
import { getSituation } from '../workloads/workload.ts'

export const setPreset = (client: ClientLoad, mitigation: ClientPreset): ClientLoad => ({
  ...client,
  mitigation,
  flow: dropOwnPolicies(client.flow),
  retry: NO_RETRY_OVERRIDE,
})

/** Adds `allow_forwarding_via_header` if the preset asks for forwarding, because servers otherwise return 400. */
function addForwarding(preset: ClientPreset, change: Change): Change {
  if (CLIENT_PRESETS[preset].forward === 'never') return change
  return {
    ...change,
    parts: [...change.parts, 'servers'],
    effort: change.effort + EFFORT.setting,
    code: (workload) => [...change.code(workload), SNIPPETS.forwardingByHeader],
    apply: (workload) => change.apply(withReplication(workload, { allow_forwarding_via_header: true })),
  }
}

interface JobChange extends Pick<
  Change,
  'phrase' | 'like' | 'line' | 'effort' | 'isListed' | 'isInferior' | 'coversOneCluster'
> {
  readonly cost: string
}

/**
 * Finds the programs that have snippets for their preset. If a workload has none of them, `usual`'s snippet is shown.
 */
export function offerSnippets(
  presetOf: (program: ProgramName) => ClientPreset,
  usual?: ProgramName,
): Pick<Change, 'programs' | 'code'> {
  const linesOf = (program: ProgramName): readonly Snippet[] =>
    (PROGRAMS[program].snippets[presetOf(program)] ?? []).map((name) => SNIPPETS[name])
  const programs = selectPrograms((_, name) => linesOf(name).length > 0)
  return {
    programs,
    code(workload) {
      const own = listPrograms(workload).flatMap(linesOf)
      return own.length > 0 ? own : linesOf(usual ?? programs[0] ?? 'other')
    },
  }
}

/**
 * Returns the server feature that a preset needs. A client that sends no header gets a 412 only for its token's index.
 */
function findNeed(preset: ClientPreset): Feature {
  const { index, forward } = CLIENT_PRESETS[preset]
  return index.kind === 'forget' && forward === 'never' ? 'token-index' : 'index'
}

const changeJobs = (preset: ClientPreset, { cost, ...change }: JobChange): Change =>
  addForwarding(preset, {
    ...change,
    ...offerSnippets(() => preset, findOwner(preset)),
    needs: findNeed(preset),
    parts: ['jobs'],
    keepsOwnIndex: CLIENT_PRESETS[preset].index.kind === 'remember',
    decides: 'retries',
    cost: () => cost,
    apply: (workload) => eachClient(workload, (client) => setPreset(client, preset)),
  })

/** Ends sticky routing by connection, because a Proxy spreads a job's requests over its pool of connections. */
const routeThroughProxy = (client: ClientLoad, scenario: Scenario): ClientLoad =>
  getSituation(scenario).balancing === 'connection' && client.routing.kind === 'sticky'
    ? { ...client, routing: { kind: 'random' } }
    : client

const GITLAB_ADDRESS = ' GitLab takes its address from VAULT_SERVER_URL, not from VAULT_ADDR.'

/** Defines the change that adds an Agent for each job, or one Proxy for all. Both have the same `api_proxy` block. */
function enforcer(kind: 'agent' | 'proxy', when: 'fail' | 'retry' | 'forward'): Change {
  const isShared = kind === 'proxy'
  const preset = `${kind}-${when}` as const
  return addForwarding(preset, {
    phrase: `${isShared ? 'put one Vault Proxy before all jobs' : 'run a Vault Agent with each job'}, with when_inconsistent = "${when}"`,
    needs: 'index',
    parts: ['sidecar'],
    programs: selectPrograms(({ startsBeforeJob }) => isShared || !startsBeforeJob),
    effort: EFFORT.sidecar,
    ...(when === 'fail' ? { isInferior: true } : {}),
    coversOneCluster: true,
    decides: 'retries',
    line: `when_inconsistent="${when}"`,
    code: () => [writeSidecarSnippet(kind, when)],
    cost: (workload) =>
      isShared
        ? `All jobs depend on the Proxy, and each waits for the newest write of any of them.${listPrograms(workload).includes('gitlab') ? GITLAB_ADDRESS : ''}`
        : 'Each job needs one more process.',
    apply: (workload) =>
      eachClient(workload, (client) => setPreset(isShared ? routeThroughProxy(client, workload) : client, preset)),
  })
}

const TWO_RETRIES = 'The retries end after 3.0 to 4.5 s.'
const FIVE_RETRIES = 'The retries end after 15 to 22.5 s. They also repeat a request after a 429 or a 5xx.'
const FAST_RETRIES = 'The retries end after 36.5 s, and the client no longer retries other errors.'

export const CLIENT_CHANGES: Readonly<Record<RetryPreset, Change>> = {
  none: {
    dialects: DIALECT_NAMES,
    phrase: 'change nothing',
    like: 'hvac, node-vault, Spring Vault, VaultSharp, vaultrs and most others',
    parts: [],
    effort: EFFORT.nothing,
    decides: 'retries',
    line: 'nothing',
    code: () => [],
    cost: () => '',
    apply: (workload) => workload,
  },

  'hvac-retry': changeJobs('hvac-retry', {
    phrase: 'retry three times within 0.6 s, as in the documentation of hvac',
    line: 'Retry(total=3) of urllib3',
    isInferior: true,
    effort: EFFORT.retryCode,
    cost: 'The retries end after 0.6 s, and a POST is not retried.',
  }),

  'vault-ruby-retry': changeJobs('vault-ruby-retry', {
    phrase: 'retry twice within 0.15 s, as vault-ruby does',
    line: 'with_retries { ... }',
    isInferior: true,
    effort: EFFORT.retryCode,
    cost: 'The retries end after 0.15 s.',
  }),

  'vault-ruby-retry-20': changeJobs('vault-ruby-retry-20', {
    phrase: 'make vault-ruby retry a 412 up to 20 times',
    line: 'with_retries(attempts: 20)',
    isListed: (workload) => listPrograms(workload).includes('ruby'),
    effort: EFFORT.retryCode,
    cost: 'The retries end after 15 to 31 s.',
  }),

  'java-retry': changeJobs('java-retry', {
    phrase: 'make the Java driver retry five times',
    line: 'withRetries(5, 1000)',
    isListed: (workload) => listPrograms(workload).includes('java'),
    effort: EFFORT.retryCode,
    cost: 'The retries end after 5 s. They also repeat a request after a 5xx. Before version 7 of the driver, a wrong password can lock a user out.',
  }),

  go: changeJobs('go', {
    phrase: 'retry twice, as the Go client does',
    like: 'the Go client, Vault Secrets Operator, the CSI provider, Concourse',
    line: 'VAULT_MAX_RETRIES=2',
    effort: EFFORT.variable,
    cost: TWO_RETRIES,
  }),

  'go-retry-5': changeJobs('go-retry-5', {
    phrase: 'retry five times, as the Go client does',
    line: 'VAULT_MAX_RETRIES=5',
    effort: EFFORT.variable,
    cost: FIVE_RETRIES,
  }),

  'hvac-retry-5': changeJobs('hvac-retry-5', {
    phrase: 'retry a 412 five times, for every method',
    line: 'Retry(total=5) of urllib3',
    effort: EFFORT.retryCode,
    cost: 'The retries end after 15 s.',
  }),

  'hvac-read-your-writes': changeJobs('hvac-read-your-writes', {
    phrase: 'make hvac send X-Vault-Index and retry',
    line: 'X-Vault-Index with hvac',
    effort: EFFORT.indexCode,
    coversOneCluster: true,
    cost: 'The retries end after 36.5 s.',
  }),

  'fast-retry': changeJobs('fast-retry', {
    phrase: 'retry early and often',
    line: 'MaxRetries = 40, from 50 ms',
    effort: EFFORT.retryCode,
    cost: FAST_RETRIES,
  }),

  'read-your-writes': changeJobs('read-your-writes', {
    phrase: 'send X-Vault-Index and retry',
    like: "Terraform's provider",
    line: 'ReadYourWrites',
    effort: EFFORT.indexCode,
    cost: TWO_RETRIES,
  }),

  'read-your-writes-retry-5': changeJobs('read-your-writes-retry-5', {
    phrase: 'send X-Vault-Index and retry five times',
    line: 'ReadYourWrites, 5 retries',
    effort: EFFORT.indexCode,
    cost: FIVE_RETRIES,
  }),

  'fast-read-your-writes': changeJobs('fast-read-your-writes', {
    phrase: 'send X-Vault-Index, retry early and often',
    line: 'ReadYourWrites, MaxRetries',
    effort: EFFORT.indexCode,
    cost: FAST_RETRIES,
  }),

  'conditional-forward': changeJobs('conditional-forward', {
    phrase: 'send X-Vault-Index, let standbys forward what they lack',
    line: 'ForwardInconsistent()',
    effort: EFFORT.indexCode,
    cost: 'The longer the lag, the more requests go to the active node.',
  }),

  'unconditional-forward': changeJobs('unconditional-forward', {
    phrase: 'have every request forwarded',
    line: 'ForwardAlways()',
    effort: EFFORT.indexCode,
    cost: 'The standbys no longer take load off the active node.',
  }),

  'agent-fail': enforcer('agent', 'fail'),
  'agent-retry': enforcer('agent', 'retry'),
  'agent-forward': enforcer('agent', 'forward'),
  'proxy-fail': enforcer('proxy', 'fail'),
  'proxy-retry': enforcer('proxy', 'retry'),
  'proxy-forward': enforcer('proxy', 'forward'),
}
