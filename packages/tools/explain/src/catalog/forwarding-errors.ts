/**
 * The errors that `explain` knows for a request that reached a node that cannot serve it, such as a standby or a DR
 * secondary.
 */

import { MAYBE_EXECUTED, type KnownError } from './known-error.ts'

export const FORWARDING_ERRORS: readonly KnownError[] = [
  {
    name: 'not-forwarded',
    title: 'please forward to the active node',
    status: 500,
    pattern:
      /please forward to the active node|Vault is in standby mode|(?<=\* |\[")node is not active|vault cannot seal when in standby mode/,
    meaning: 'A standby met a request or a task that only the active node can handle.',
    causes: [
      'If it is only in a log and clients succeed, it is harmless: the standby went on to forward the request.',
      'If a client always gets it from a standby, this version does not forward that request. Use the active node.',
      'If a client got it only briefly, the node had just lost the active role.',
    ],
    lag: ['no', 'It depends on the role of the node, not on its lag.'],
    retry: ['useless', 'Every standby refuses the request again, so send it to the active node.'],
    scenario: null,
    page: 'docs/vault/requests.md#where-handled',
  },
  {
    name: 'dr-secondary',
    title: 'path disabled in replication DR secondary mode',
    status: 400,
    pattern: /path disabled in replication DR secondary mode/,
    meaning: 'The request reached a disaster recovery secondary, which serves no clients until it is promoted.',
    lag: ['no', 'A secondary refuses most paths whether it lags or not.'],
    retry: ['useless', 'Send it to the primary. To manage the secondary itself, use a DR operation token.'],
    scenario: null,
    page: 'docs/vault/http.md#status-codes',
  },
  {
    name: 'redirect',
    title: 'Temporary Redirect',
    status: 307,
    pattern: /307 Temporary Redirect/,
    explainsStatus: true,
    isGeneric: true,
    meaning: 'Usually a standby did not forward the request, and names the node that it takes for the active one.',
    causes: [
      'If Location names a node, forwarding has failed, is turned off, or is not offered for this path, as for sys/metrics.',
      'If Location is the address that you asked, api_addr names the load balancer instead of the node.',
      'If it leads to /ui/ or to a login page, the path lacks /v1/, or a proxy has answered.',
    ],
    lag: ['no', 'During a failover, the redirect can lead to a node that is dead or no longer active.'],
    retry: [
      'reads-only',
      'Follow the redirect, as curl -L does. But if forwarding broke off midway, a write may have been executed. ' +
        'Clients in Go follow only one redirect, and report a second one as a success.',
    ],
    scenario: '21-partitioned-standby',
    page: 'docs/vault/failover.md#failover-timeline',
  },
  {
    name: 'moved-permanently',
    title: 'Moved Permanently',
    status: 301,
    pattern: /301 Moved Permanently/,
    explainsStatus: true,
    isGeneric: true,
    meaning: 'Vault redirects a path that has // or a dot segment, and a proxy may redirect HTTP to HTTPS.',
    lag: ['no', 'A standby redirects with 307.'],
    retry: ['useless', 'Correct the address, because many clients follow a 301 with a GET, and so lose a write.'],
    scenario: null,
    page: 'docs/vault/http.md#status-codes',
  },
  {
    name: 'redirect-loop',
    title: 'too many redirects',
    status: null,
    pattern:
      /stopped after \d{1,3} redirects|Exceeded \d{1,3} redirects|Maximum \(\d{1,3}\) redirects|TOO_MANY_REDIRECTS/,
    isGeneric: true,
    meaning: 'The request was redirected again and again. A standby redirects when it cannot forward.',
    causes: [
      'If it ends within seconds, standbys named each other as the active node during a failover.',
      'If it lasts, api_addr leads to a load balancer that picks standbys again, or a proxy itself redirects.',
    ],
    lag: ['no', 'A standby that lags does not redirect.'],
    retry: ['reads-only', MAYBE_EXECUTED],
    scenario: null,
    page: 'docs/vault/requests.md#forwarding-failure',
  },
  {
    name: 'redirect-downgrade',
    title: 'redirect would cause protocol downgrade',
    status: null,
    pattern: /redirect would cause protocol downgrade/,
    meaning: 'The client asked over HTTPS, and refused to follow a redirect to plain HTTP.',
    causes: [
      'Usually a standby sent the redirect, and the api_addr of the active node begins with http://.',
      'Otherwise a proxy that ends TLS has sent or rewritten the redirect.',
    ],
    lag: ['no', 'A standby that lags does not redirect.'],
    retry: [
      'useless',
      'Only an attempt that happens to reach the active node succeeds. Set api_addr to an address with https://.',
    ],
    scenario: null,
    page: 'docs/vault/failover.md#finding',
  },
]
