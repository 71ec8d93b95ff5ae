/**
 * Reads facts other than the server's configuration from Kubernetes resources and Helm values, such as the address of
 * the active node.
 */

import { asList, asObject, asText, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'

export const readAt = (value: JsonValue | undefined, path: string): JsonValue | undefined =>
  path.split('.').reduce((inner, key) => (isJsonObject(inner) ? inner[key] : undefined), value)
export const isTrue = (value: JsonValue | undefined): boolean => value === true || value === 'true'
export const isBankVaults = (object: JsonObject): boolean => object['kind'] === 'Vault' && isJsonObject(object['spec'])

export const findContainer = (object: JsonObject): JsonValue | undefined =>
  asList(readAt(object, 'spec.template.spec.containers')).find((one) =>
    /^(vault|openbao)$/.test(asText(readAt(one, 'name'))),
  )

export const isActiveService = (object: JsonObject): boolean =>
  object['kind'] === 'Service' &&
  ['vault', 'openbao'].some((name) => isTrue(readAt(object, `spec.selector.${name}-active`)))

const DNS_LABEL = /^[a-z\d-]{1,63}$/

/**
 * Returns the URL of the Service that reaches only the active node. Returns null if the resources lack such a Service,
 * or do not give a valid name, namespace and port for it. The port defaults to 8200.
 */
export function findActiveAddress(objects: readonly JsonObject[]): string | null {
  const service = objects.find(
    (object) =>
      isActiveService(object) || (isBankVaults(object) && isTrue(readAt(object, 'spec.serviceRegistrationEnabled'))),
  )
  const names = ['name', 'namespace'].map((key) => asText(readAt(service, `metadata.${key}`)))
  if (!names.every((name) => DNS_LABEL.test(name))) return null
  // The Helm charts name the port `http` or `https`, so its name gives the scheme.
  const { name, port = 8200 } = asObject(asList(readAt(service, 'spec.ports'))[0])
  const isPlain = name === 'http' || isTrue(readAt(service, 'spec.config.listener.tcp.tls_disable'))
  return Number.isInteger(port) ? `${isPlain ? 'http' : 'https'}://${names.join('.')}.svc:${Number(port)}` : null
}

/**
 * Returns the environment variables of a StatefulSet or a bank-vaults resource. A variable is null if its value comes
 * from elsewhere, such as a Secret.
 */
export const listVariables = (server: JsonObject): ReadonlyMap<string, JsonValue> =>
  new Map(
    asList(readAt(findContainer(server), 'env') ?? readAt(server, 'spec.vaultEnvsConfig')).map((one) => [
      asText(readAt(one, 'name')),
      readAt(one, 'value') ?? null,
    ]),
  )

/**
 * Matches the environment variables that could change the simulation: those that turn standby reads off, and
 * `LOCAL_CONFIG`, which may contain any setting.
 */
const BEARING_VARIABLE = /^(?:VAULT|BAO)_(?:LOCAL_CONFIG|DISABLE_\w*STANDBY\w*)$/

/**
 * Returns warnings about environment variables that are not read, and about the Service of bank-vaults. `server` is a
 * set of Helm values, a StatefulSet or a bank-vaults resource.
 */
export function listServerWarnings(server: JsonObject): readonly string[] {
  const variables = [
    ...Object.keys(asObject(readAt(server, 'server.extraEnvironmentVars'))),
    ...listVariables(server).keys(),
  ].filter((name) => BEARING_VARIABLE.test(name))
  return [
    variables.length > 0 && `Environment variables are not read: ${variables.join(', ')}.`,
    isBankVaults(server) &&
      (isTrue(readAt(server, 'spec.serviceRegistrationEnabled'))
        ? 'With spec.serviceRegistrationEnabled, the Service of this resource already reaches only the active node.'
        : 'bank-vaults has no second Service for the active node. For active-only, set spec.serviceRegistrationEnabled: true.'),
  ].filter((warning) => warning !== false)
}
