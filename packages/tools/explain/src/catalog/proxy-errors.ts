/**
 * The errors that `explain` knows from proxies: a 503 page that a proxy returns in place of Vault, and Vault Proxy's
 * failure to stream events.
 */

import { MAYBE_EXECUTED, NO_REQUEST, type KnownError } from './known-error.ts'

/** The explanation of a 503 with an HTML body, which must come from a proxy, because Vault answers in JSON. */
export const PROXY_UNAVAILABLE: KnownError = {
  name: 'proxy-unavailable',
  title: 'Service Unavailable, from a proxy',
  status: 503,
  meaning: "Vault's API answers in JSON, so this page is a proxy's. Ask sys/health of each node, without the proxy:",
  causes: [
    'If no node answers with 200, they are down, starting or sealed, or none is active.',
    "Otherwise the proxy has a wrong route or health check, or a limit of its own. The proxy's log shows which.",
  ],
  lag: ['no', 'A standby that lags returns 412, 403 or 404.'],
  retry: ['reads-only', MAYBE_EXECUTED],
  scenario: null,
  page: 'docs/vault/system.md#health',
}

export const EVENT_STREAM_FAILED: KnownError = {
  name: 'event-stream-failed',
  title: 'error occurred during streaming static secret cache update events',
  status: null,
  pattern:
    /error occurred during streaming static secret cache update events|error returned when opening event stream web socket/,
  meaning:
    'Vault Proxy has no event stream, so it does not learn that a secret has changed. Its cache can return stale secrets.',
  causes: [
    'Status 403: the auto-auth token needs read on sys/events/subscribe/kv*, and list, subscribe and subscribe_event_types on the secrets.',
    'Status 400, 404 or 426: the server is OpenBao, the Community edition or older than 1.16, or a load balancer does not pass WebSockets.',
    'No status: the server cannot be reached, or the connection was closed, as in a failover. The Proxy tries again.',
  ],
  lag: ['no', 'A stale secret stays in the cache even when every standby has caught up.'],
  retry: NO_REQUEST,
  scenario: null,
  page: 'docs/412.md#stale-reads',
}
