/** The load balancing configuration snippets that `compare` recommends for Kubernetes, nginx and AWS. */

import type { Snippet } from '@fourtwelve/client'

const describeRendering = (version: string): string => `with Helm 4.2 on chart ${version}, but not run in a cluster`

/**
 * Returns the Helm values that enable the Kubernetes Service for the active node. These values are the defaults in the
 * charts of both Vault and OpenBao, and the Service is named after the Helm release.
 */
const keepActiveService = (version: string): Snippet => ({
  where: "the Helm values of the servers' release",
  text: `server:
  service: { active: { enabled: true } }
  ingress: { activeService: true }`,
  tested: describeRendering(version),
})

/**
 * Returns the snippet that points Vault's Kubernetes integrations at the Service of the active node. If that address is
 * not `known`, the snippet uses the usual name and tells the user to check it. The injector annotation is the same for
 * OpenBao, because its chart installs Vault's injector.
 */
export function pointClients(product: 'vault' | 'openbao', known?: string): Snippet {
  const address = known ?? `https://${product}-active.${product}.svc:8200`
  const caution = `# Correct the name and the namespace first, and write http without TLS:
#   kubectl get service -A -l ${product}-active=true
`
  return {
    where: 'each client in the cluster',
    text: `${known === undefined ? caution : ''}# Injector: an annotation of each pod
vault.hashicorp.com/service: ${address}
# CSI provider: spec.parameters of each SecretProviderClass
${product === 'vault' ? 'vault' : 'bao'}Address: ${address}
# Secrets Operator: its Helm values, or spec.address of a VaultConnection
defaultVaultConnection:
  enabled: true
  address: ${address}
# External Secrets: spec.provider.vault of each store
server: ${address}`,
    tested: 'against the charts and sources, but not run in a cluster',
  }
}

const configureAws = (text: string, where: string): Snippet => ({
  where: `a shell, with ARN set to the target group of your ${where}`,
  text,
  tested: 'for its syntax, but not run on AWS',
})

type Name =
  | 'helmActiveService'
  | 'baoHelmActiveService'
  | 'activeServiceAddress'
  | 'nginxSticky'
  | 'awsActiveOnly'
  | 'awsSticky'

export const PLATFORM_SNIPPETS: Readonly<Record<Name, Snippet>> = {
  helmActiveService: keepActiveService('0.34.1'),
  baoHelmActiveService: keepActiveService('0.29.2'),
  activeServiceAddress: pointClients('vault'),
  nginxSticky: {
    where: 'nginx.conf, as the first line of the block upstream, in place of another method',
    text: 'hash $remote_addr consistent;',
    tested: 'with nginx 1.22, in http and in stream',
  },
  // This snippet also enables cross-zone load balancing. Without it, a zone that has only standbys has no healthy
  // target, and AWS then sends requests to the unhealthy ones.
  awsActiveOnly: configureAws(
    `# If your nodes have no TLS, write HTTP in place of HTTPS.
aws elbv2 modify-target-group --target-group-arn "$ARN" \\
  --health-check-protocol HTTPS --health-check-path /v1/sys/health \\
  --matcher HttpCode=200 --health-check-interval-seconds 5 \\
  --health-check-timeout-seconds 3 \\
  --healthy-threshold-count 2 --unhealthy-threshold-count 2
aws elbv2 modify-target-group-attributes --target-group-arn "$ARN" \\
  --attributes Key=load_balancing.cross_zone.enabled,Value=true`,
    'ALB or NLB',
  ),
  awsSticky: configureAws(
    `aws elbv2 modify-target-group-attributes --target-group-arn "$ARN" \\
  --attributes Key=stickiness.enabled,Value=true \\
  Key=stickiness.type,Value=source_ip`,
    'NLB',
  ),
}

/** The health check is enough only for an ALB, so advice that was computed for an ALB does not mention an NLB. */
export const ALB_ACTIVE_ONLY: Snippet = configureAws(PLATFORM_SNIPPETS.awsActiveOnly.text, 'ALB')
