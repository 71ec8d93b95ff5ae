/**
 * The HAProxy configuration snippets that `compare` recommends. By default, HAProxy's health checks use TLS only if the
 * `server` line has `ssl`, which it never has with TLS passthrough, and a check with the wrong protocol marks every
 * server as down. So each snippet has a comment that says what to change if the user's TLS setup differs.
 */

import type { Snippet } from '@fourtwelve/client'

/**
 * The HAProxy line that makes health checks use TLS. It names a CA file instead of using `verify none`, which would
 * also turn off certificate checks for client traffic on `server` lines with `ssl`.
 */
const CHECK_WITH_TLS = 'default-server check-ssl ca-file /etc/haproxy/vault-ca.pem'

const TERMINATING = ['# With TLS passthrough, uncomment this line, or all servers go down:', `# ${CHECK_WITH_TLS}`]
const PASSING_THROUGH = ['# Name the CA of your nodes. If they have no TLS, remove this line:', CHECK_WITH_TLS]

const ACTIVE_ONLY = ['option httpchk GET /v1/sys/health']
const STICKY = ['balance source', 'hash-type consistent', 'option httpchk GET /v1/sys/health?perfstandbyok=true']
/**
 * The health check that only OpenBao's active node passes. It sends `X-Vault-Inconsistent: fail`, because a standby
 * with `consistency_missing_header_forward` would otherwise forward the check to the active node, and pass.
 */
const BAO_ACTIVE_ONLY = ['option httpchk', 'http-check send meth GET uri /v1/sys/health hdr X-Vault-Inconsistent fail']
const AND_OPENBAO = ' and a real OpenBao 2.7'

/**
 * Builds an HAProxy snippet around a health check. The snippet must replace the user's check, because an existing
 * `http-check expect` may accept standbys. It must go above the `server` lines, because `default-server` applies only
 * to the lines below it.
 */
const configureHaproxy = (check: readonly string[], tls: readonly string[], server: string = ''): Snippet => ({
  where: 'haproxy.cfg, above the server lines, in place of your health check',
  text: [
    ...check,
    'http-check expect status 200',
    'default-server check on-marked-down shutdown-sessions',
    ...tls,
  ].join('\n'),
  tested: `with HAProxy 2.6${server}, with and without TLS`,
})

type Name = `${'activeOnly' | 'sticky' | 'baoActiveOnly'}${'' | 'Passthrough'}`

export const HAPROXY_SNIPPETS: Readonly<Record<Name, Snippet>> = {
  activeOnly: configureHaproxy(ACTIVE_ONLY, TERMINATING),
  activeOnlyPassthrough: configureHaproxy(ACTIVE_ONLY, PASSING_THROUGH),
  sticky: configureHaproxy(STICKY, TERMINATING),
  stickyPassthrough: configureHaproxy(STICKY, PASSING_THROUGH),
  baoActiveOnly: configureHaproxy(BAO_ACTIVE_ONLY, TERMINATING, AND_OPENBAO),
  baoActiveOnlyPassthrough: configureHaproxy(BAO_ACTIVE_ONLY, PASSING_THROUGH, AND_OPENBAO),
}

export const isForHaproxy = (snippet: Snippet): boolean => Object.values(HAPROXY_SNIPPETS).includes(snippet)
