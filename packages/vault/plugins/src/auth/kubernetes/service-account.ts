/** The service account that a token of Kubernetes is for. */

import { asText, isJsonObject, type JsonObject } from '@fourtwelve/protocol'

export interface ServiceAccount {
  readonly uid: string
  readonly name: string
  readonly namespace: string
  /** The name of the Kubernetes secret that holds the token. It is empty for a projected token. */
  readonly secretName: string
}

/**
 * Reads either format: a projected token has an object in `kubernetes.io`, and a legacy token has a claim for each
 * value.
 */
export function serviceAccountOf(claims: JsonObject): ServiceAccount {
  const older = (name: string): string => asText(claims[`kubernetes.io/serviceaccount/${name}`])
  const secretName = older('secret.name')
  const projected = claims['kubernetes.io']
  const account = isJsonObject(projected) ? projected['serviceaccount'] : undefined
  return {
    secretName,
    namespace: isJsonObject(projected) ? asText(projected['namespace']) : older('namespace'),
    name: isJsonObject(account) ? asText(account['name']) : older('service-account.name'),
    uid: isJsonObject(account) ? asText(account['uid']) : older('service-account.uid'),
  }
}
