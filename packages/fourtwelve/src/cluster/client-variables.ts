/** The environment variables by which a command of `exec` or `grade` finds the cluster. */

import { clusterOf, type Dialect } from '@fourtwelve/protocol'
import type { RunningCluster } from '@fourtwelve/test-cluster'

const OF_SERVER = ['ADDR', 'NAMESPACE', 'AGENT_ADDR', 'PROXY_ADDR', 'HTTP_PROXY', 'SRV_LOOKUP']
const OF_TRUST = ['CACERT', 'CACERT_BYTES', 'CAPATH', 'TLS_SERVER_NAME']
const OF_CERTIFICATE = ['CLIENT_CERT', 'CLIENT_CERT_BYTES', 'CLIENT_KEY', 'CLIENT_KEY_BYTES']
const OF_LOGIN = ['TOKEN', 'MFA', 'HEADERS', 'LDAP_PASSWORD', 'AUTH_GITHUB_TOKEN']
/** These variables describe the user's real server or login. */
const REMOVED_VARIABLES = [...OF_SERVER, ...OF_TRUST, ...OF_CERTIFICATE, ...OF_LOGIN].flatMap((name) => [
  `VAULT_${name}`,
  `BAO_${name}`,
])

type Variables = Readonly<Record<string, string | undefined>>

/** Returns the variables for a client. Those that could lead to another Vault are undefined, which unsets them. */
export const listVaultVariables = (
  dialect: Dialect,
  address: string,
  token: string | null,
  caFile: string | null,
): Variables => ({
  ...Object.fromEntries(REMOVED_VARIABLES.map((name) => [name, undefined])),
  VAULT_ADDR: address,
  VAULT_TOKEN: token ?? undefined,
  VAULT_CACERT: caFile ?? undefined,
  // Libraries that were written for Vault know only its names, so the dialect OpenBao has both.
  ...(dialect.name === 'openbao'
    ? { BAO_ADDR: address, BAO_TOKEN: token ?? undefined, BAO_CACERT: caFile ?? undefined }
    : {}),
})

export const listClientVariables = (
  running: RunningCluster,
  caFile: string | null,
  readyFile: string | undefined,
): Variables => ({
  ...listVaultVariables(running.dialect, running.vaultAddress, running.rootToken(), caFile),
  FOURTWELVE_ACTIVE: running.addresses[running.active[0]],
  FOURTWELVE_STANDBYS: standbysOf(running).join(','),
  FOURTWELVE_CONTROL: running.controlAddress,
  FOURTWELVE_READY_FILE: readyFile,
})

const standbysOf = ({ active: [first], addresses, control }: RunningCluster): readonly string[] =>
  control.nodes.flatMap((node) =>
    node !== first && clusterOf(node) === clusterOf(first) ? [addresses[node] ?? ''] : [],
  )
