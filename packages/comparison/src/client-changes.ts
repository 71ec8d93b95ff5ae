/** What clients, and an Agent or Proxy before them, can do about a 412. */

import { CLIENT_PRESETS, type ClientPreset } from '@fourtwelve/client'
import type { Scenario } from '@fourtwelve/scenario'
import { LINES } from './lines/index.ts'
import type { Change, Snippet } from './mitigation.ts'
import { eachClient, withReplication } from './workload-changes.ts'

const withPreset =
  (mitigation: ClientPreset) =>
  (scenario: Scenario): Scenario =>
    eachClient(allowForwarding(scenario, CLIENT_PRESETS[mitigation].forward !== 'never'), (client) => ({
      ...client,
      mitigation,
      retry: { max: null, min: null, maxWait: null },
    }))

/** The headers that ask for forwarding need a setting of the servers, or are answered with 400. */
const allowForwarding = (scenario: Scenario, isNeeded: boolean): Scenario =>
  isNeeded ? withReplication(scenario, { allow_forwarding_via_header: true }) : scenario

const FORWARDING_BY_HEADER: Snippet = {
  where: 'vault.hcl, on every node',
  text: 'replication { allow_forwarding_via_header = true }',
}

/** `config` sets fields of `cfg`, and `use` changes the client. */
const goClient = (config: readonly string[], use: readonly string[] = []): Snippet => ({
  where: 'Go',
  text: ['cfg := api.DefaultConfig()', ...config, 'client, err := api.NewClient(cfg)', ...use].join('\n'),
})

const READ_YOUR_WRITES = 'cfg.ReadYourWrites = true'
const FAST_RETRY: readonly string[] = [
  'cfg.MaxRetries = 40',
  'cfg.MinRetryWait = 50 * time.Millisecond',
  'cfg.MaxRetryWait = time.Second',
  'cfg.Backoff = retryablehttp.DefaultBackoff',
]

/** Of 412.md#retry-on-412, where a test runs it. */
const HVAC_RETRY_CODE = `import hvac, requests
from requests.adapters import HTTPAdapter
from urllib3.util import Retry

retry = Retry(total=5, connect=0, read=0, backoff_factor=0.5,
              status_forcelist=[412], allowed_methods=None, raise_on_status=False)
session = requests.Session()
for scheme in ("https://", "http://"):
    session.mount(scheme, HTTPAdapter(max_retries=retry))
client = hvac.Client(url=url, token=token, session=session)`

type Enforcer = 'agent' | 'proxy'
type WhenInconsistent = 'fail' | 'retry' | 'forward'

/** Agent for each job, or one Proxy for all: `api_proxy` is the same in both. */
function enforcer(kind: Enforcer, when: WhenInconsistent): Change {
  const isShared = kind === 'proxy'
  return {
    phrase: `${isShared ? 'put one Vault Proxy before all jobs' : 'run a Vault Agent with each job'}, with when_inconsistent = "${when}"`,
    part: 'sidecar',
    decides: 'retries',
    line: `when_inconsistent="${when}"`,
    code: [
      {
        where: `${isShared ? 'proxy.hcl' : 'agent.hcl'}, with a listener that the jobs use as VAULT_ADDR`,
        text: `api_proxy {\n  enforce_consistency = "always"\n  when_inconsistent   = "${when}"\n}`,
      },
      ...(when === 'forward' ? [FORWARDING_BY_HEADER] : []),
    ],
    limits: isShared ? 'The Proxy waits for the newest write of all its jobs, not only of the one that reads.' : '',
    apply: withPreset(`${kind}-${when}`),
  }
}

export type ClientChangeName = Exclude<ClientPreset, 'go-no-retry'>

export const CLIENT_CHANGES: Readonly<Record<ClientChangeName, Change>> = {
  none: {
    phrase: 'change nothing',
    like: 'hvac, node-vault, Spring Vault, VaultSharp, vaultrs and most others',
    part: 'jobs',
    decides: 'retries',
    line: 'nothing',
    code: [],
    limits: 'With a longer lag, jobs fail or read old values.',
    apply: withPreset('none'),
  },

  'hvac-retry': {
    phrase: 'retry three times within 0.6 s, as in the documentation of hvac',
    part: 'jobs',
    decides: 'retries',
    line: 'Retry(total=3) of urllib3',
    code: [
      {
        where: 'Python',
        text: 'retry = Retry(total=3, backoff_factor=0.1, status_forcelist=[412], raise_on_status=False)',
      },
    ],
    limits: 'The retries end after 0.6 s, and a POST is not retried.',
    apply: withPreset('hvac-retry'),
  },

  'vault-ruby-retry': {
    phrase: 'retry twice within 0.15 s, as vault-ruby does',
    part: 'jobs',
    decides: 'retries',
    line: 'with_retries { ... }',
    code: [
      { where: 'Ruby', text: 'client.with_retries(Vault::MissingRequiredStateError) { client.logical.read(path) }' },
    ],
    limits: 'The retries end after 0.15 s.',
    apply: withPreset('vault-ruby-retry'),
  },

  go: {
    phrase: 'retry twice, as the Go client does',
    like: 'the Go client, Vault Secrets Operator, the CSI provider, Concourse',
    part: 'jobs',
    decides: 'retries',
    line: 'VAULT_MAX_RETRIES=2',
    code: [
      goClient(['cfg.MaxRetries = 2']),
      { where: 'or the environment of programs that use the Go client', text: 'VAULT_MAX_RETRIES=2' },
    ],
    limits: 'The retries end after 3.0 to 4.5 s.',
    apply: withPreset('go'),
  },

  'go-retry-5': {
    phrase: 'retry five times, as the Go client does',
    part: 'jobs',
    decides: 'retries',
    line: 'VAULT_MAX_RETRIES=5',
    code: [{ where: 'the environment of programs that use the Go client', text: 'VAULT_MAX_RETRIES=5' }],
    limits: 'The retries end after 15 to 22 s.',
    apply: withPreset('go-retry-5'),
  },

  'hvac-retry-5': {
    phrase: 'retry five times with hvac, for every method',
    part: 'jobs',
    decides: 'retries',
    line: 'Retry(total=5) of urllib3',
    code: [{ where: 'Python', text: HVAC_RETRY_CODE }],
    limits: 'The retries end after 15 s.',
    apply: withPreset('hvac-retry-5'),
  },

  'hvac-read-your-writes': {
    phrase: 'send X-Vault-Index with hvac, retry early and often',
    part: 'jobs',
    decides: 'retries',
    line: 'X-Vault-Index, Retry(total=40)',
    code: [LINES.hvacReadYourWrites],
    limits: 'The retries end after 36 s. Each client knows only its own writes, in its own cluster.',
    apply: withPreset('hvac-read-your-writes'),
  },

  'fast-retry': {
    phrase: 'retry early and often',
    part: 'jobs',
    decides: 'retries',
    line: 'MaxRetries = 40, from 50 ms',
    code: [goClient(FAST_RETRY)],
    limits: '',
    apply: withPreset('fast-retry'),
  },

  'read-your-writes': {
    phrase: 'send X-Vault-Index and retry',
    like: "Terraform's provider",
    part: 'jobs',
    decides: 'retries',
    line: 'ReadYourWrites',
    code: [goClient([READ_YOUR_WRITES])],
    limits: 'The retries end after 3.0 to 4.5 s.',
    apply: withPreset('read-your-writes'),
  },

  'read-your-writes-retry-5': {
    phrase: 'send X-Vault-Index and retry five times',
    part: 'jobs',
    decides: 'retries',
    line: 'ReadYourWrites, 5 retries',
    code: [
      {
        where: 'the environment of Terraform, or of a Go program that sets ReadYourWrites',
        text: 'VAULT_MAX_RETRIES=5',
      },
    ],
    limits: 'The retries end after 15 to 22 s.',
    apply: withPreset('read-your-writes-retry-5'),
  },

  'fast-read-your-writes': {
    phrase: 'send X-Vault-Index, retry early and often',
    part: 'jobs',
    decides: 'retries',
    line: 'ReadYourWrites, MaxRetries',
    code: [goClient([...FAST_RETRY, READ_YOUR_WRITES])],
    limits: '',
    apply: withPreset('fast-read-your-writes'),
  },

  'conditional-forward': {
    phrase: 'send X-Vault-Index, let standbys forward what they lack',
    part: 'jobs',
    decides: 'retries',
    line: 'ForwardInconsistent()',
    code: [
      goClient([READ_YOUR_WRITES], ['client = client.WithRequestCallbacks(api.ForwardInconsistent())']),
      FORWARDING_BY_HEADER,
    ],
    limits: '',
    apply: withPreset('conditional-forward'),
  },

  'unconditional-forward': {
    phrase: 'have every request forwarded',
    part: 'jobs',
    decides: 'retries',
    line: 'ForwardAlways()',
    code: [goClient([], ['client = client.WithRequestCallbacks(api.ForwardAlways())']), FORWARDING_BY_HEADER],
    limits: 'The standbys no longer take load off the active node.',
    apply: withPreset('unconditional-forward'),
  },

  'agent-fail': enforcer('agent', 'fail'),
  'agent-retry': enforcer('agent', 'retry'),
  'agent-forward': enforcer('agent', 'forward'),
  'proxy-fail': enforcer('proxy', 'fail'),
  'proxy-retry': enforcer('proxy', 'retry'),
  'proxy-forward': enforcer('proxy', 'forward'),
}
