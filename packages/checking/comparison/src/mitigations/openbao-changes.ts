/** What OpenBao's servers and clients can do about a standby that lags (docs/openbao.md#choose-a-mitigation). */

import { CLIENT_PRESETS, type OpenBaoPreset } from '@fourtwelve/client'
import { formatDuration, seconds, type ListenerStanza, type Micros } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { offerSnippets, setPreset } from './client-changes.ts'
import { SNIPPETS } from '../snippets/index.ts'
import { ALL_ON_ACTIVE, EFFORT, RESTART, type Change } from './mitigation.ts'
import { describeOwnCode, needsOwnCode, OWN_CODE_PROGRAMS } from './own-code.ts'
import { warnOfDroppedSetting } from '../workloads/versions.ts'
import { eachClient } from '../workloads/workload-changes.ts'

/** This wait must match `SNIPPETS.baoLongerIndexWait`. It is ten times the lag of a healthy standby. */
const INDEX_WAIT: Micros = seconds(1)

const withListener = (scenario: Scenario, listener: Partial<ListenerStanza>): Scenario => ({
  ...scenario,
  server: { ...scenario.server, listener: { ...scenario.server.listener, ...listener } },
})

interface JobChange extends Pick<Change, 'phrase' | 'line' | 'effort' | 'isInferior' | 'cost'> {
  readonly go: OpenBaoPreset
  /**
   * The preset for all programs except Go, which are assumed not to retry. It defaults to the value of the field `go`.
   */
  readonly others?: OpenBaoPreset
}

/**
 * Offers the snippets that give Go the preset `go`, and other programs the preset `others`. If the presets differ,
 * `others` only needs two headers, so the `OWN_CODE_PROGRAMS`, which have no snippet, get instructions in words.
 */
function offerCode(go: OpenBaoPreset, others: OpenBaoPreset): Pick<Change, 'programs' | 'code' | 'instructions'> {
  const { programs = [], code } = offerSnippets((program) => (program === 'go' ? go : others))
  if (others === go) return { programs, code }
  const listNamed = ({ clients }: Scenario): Scenario['clients'] =>
    clients.filter(({ program }) => program !== undefined)
  return {
    programs: [...programs, ...OWN_CODE_PROGRAMS],
    code: (workload) =>
      workload.clients.every((client) => client.program !== undefined && needsOwnCode(client)) ? [] : code(workload),
    instructions: (workload) => describeOwnCode(listNamed(workload), others),
  }
}

const changeJobs = ({ go, others = go, ...change }: JobChange): Change => ({
  ...change,
  dialects: ['openbao'],
  needs: 'index',
  parts: ['jobs'],
  ...offerCode(go, others),
  keepsOwnIndex: true,
  decides: 'retries',
  apply: (workload) => eachClient(workload, (client) => setPreset(client, client.program === 'go' ? go : others)),
})

const MORE_ON_ACTIVE = 'The longer the lag, the more requests go to the active node.'

export type OpenBaoChangeName =
  | 'disable-standby-reads'
  | 'missing-header-forward'
  | 'longer-wait'
  | 'go-strong'
  | 'go-strong-shared'
  | 'index-forward'
  | 'index-retry'
  | 'await-state'

export const OPENBAO_CHANGES: Readonly<Record<OpenBaoChangeName, Change>> = {
  'disable-standby-reads': {
    dialects: ['openbao'],
    needs: 'standby-reads',
    phrase: 'let standbys forward every request',
    parts: ['servers'],
    effort: EFFORT.restructuring,
    decides: 'what standbys forward',
    line: 'disable_standby_reads',
    code: () => [SNIPPETS.baoDisableStandbyReads],
    cost: (scenario) => `${RESTART} ${ALL_ON_ACTIVE} ${warnOfDroppedSetting(scenario)}`.trimEnd(),
    apply: (scenario) => ({ ...scenario, server: { ...scenario.server, disable_performance_standby: true } }),
  },

  'missing-header-forward': {
    dialects: ['openbao'],
    needs: 'index',
    phrase: 'let standbys forward requests without consistency headers',
    parts: ['servers'],
    effort: EFFORT.restructuring + EFFORT.healthCheck,
    decides: 'what standbys forward',
    line: '..._missing_header_forward',
    code: () => [SNIPPETS.baoMissingHeaderForward],
    cost: () =>
      `${RESTART} A standby then forwards sys/health and sys/leader too, and answers as if it were active: every health check needs the header X-Vault-Inconsistent: fail. A sealed node answers even "bao status" and "bao operator unseal" with 503, so keep a second listener without the option.`,
    apply: (scenario) => withListener(scenario, { consistency_missing_header_forward: true }),
  },

  'longer-wait': {
    dialects: ['openbao'],
    needs: 'index',
    phrase: `let a standby wait up to ${formatDuration(INDEX_WAIT)} for an index, and then forward`,
    parts: ['servers'],
    effort: EFFORT.setting,
    decides: 'the wait of standbys',
    line: 'a longer wait',
    isListed: ({ clients }) =>
      clients.some(({ mitigation }) => CLIENT_PRESETS[mitigation].inconsistent?.[0] === 'await-state'),
    code: () => [SNIPPETS.baoLongerIndexWait],
    cost: () => `${RESTART} A request after a write takes as long as the lag, up to ${formatDuration(INDEX_WAIT)}.`,
    apply: (scenario) =>
      withListener(scenario, {
        consistency_max_index_wait: INDEX_WAIT,
        consistency_fallback_behavior: 'forward-active-node',
      }),
  },

  'go-strong': changeJobs({
    phrase: 'send X-Vault-Index, and let a standby wait briefly and then forward',
    line: 'DefaultStrongConsistency',
    go: 'bao-strong',
    effort: EFFORT.variable,
    cost: () => MORE_ON_ACTIVE,
  }),

  'go-strong-shared': changeJobs({
    phrase: 'send X-Vault-Index from one Go client that all jobs share',
    line: 'one client for all jobs',
    go: 'bao-strong-shared',
    isInferior: true,
    effort: EFFORT.indexCode,
    cost: () => 'A late response replaces the index with an older one, so some reads are still old.',
  }),

  'index-forward': changeJobs({
    phrase: 'send X-Vault-Index, and let standbys forward what they lack',
    line: 'forward-active-node',
    go: 'bao-forward',
    others: 'bao-hvac-forward',
    effort: EFFORT.indexCode,
    cost: () => MORE_ON_ACTIVE,
  }),

  'index-retry': changeJobs({
    phrase: 'send X-Vault-Index, and retry a 429 twice',
    line: 'X-Vault-Inconsistent: fail',
    go: 'bao-retry',
    effort: EFFORT.indexCode,
    cost: () => 'Each 429 costs a second, because the client obeys Retry-After. The retries end after 2 s.',
  }),

  'await-state': changeJobs({
    phrase: 'send X-Vault-Index, and ask standbys to wait for it',
    line: 'await-state',
    go: 'bao-await',
    others: 'bao-hvac-await',
    effort: EFFORT.indexCode,
    cost: () => '',
  }),
}
