/** Reads the product, the edition and the version from the name of the servers' container image. */

import { isVersionAtLeast, type DialectName } from '@fourtwelve/protocol'
import { fillDefaults, isPlaceholder } from './placeholders.ts'

export interface ServerImage {
  /**
   * Whether the image is Vault or OpenBao. It is null if the image is a chart's default, and the files do not say which
   * chart that is.
   */
  readonly dialect: DialectName | null
  readonly version: string | null
  /** The edition of Vault, or null for OpenBao. */
  readonly edition: 'enterprise' | 'community' | null
  /**
   * How certain it is that the servers run this image. It is `stated` if the files name the image, `default` if they
   * name none, and `replaceable` if a variable or a missing values file may name another.
   */
  readonly certainty: 'stated' | 'default' | 'replaceable'
}

const OF_OPENBAO = /(?:^|\/)openbao\/openbao[\w-]*$/
const OF_ENTERPRISE = /(?:^|\/)vault-enterprise[\w-]*$/
const OF_COMMUNITY = /(?:^|\/)hashicorp\/vault$/

/** Matches the images of an injector, an operator and other helpers, whose versions differ from the server's. */
const OF_HELPER = /-(?:k8s|csi-provider|secrets-operator|snapshot-agent)$/

export const isServerRepository = (repository: string): boolean =>
  [OF_OPENBAO, OF_ENTERPRISE, OF_COMMUNITY].some((name) => name.test(repository)) && !OF_HELPER.test(repository)

/**
 * Returns the version in an image tag in the form that the server reports, or null if the tag has none. For example,
 * `1.18.5-ent` gives `1.18.5+ent`.
 */
export function readTag(tag: string): string | null {
  const [, number] = /^v?(\d{1,4}\.\d{1,4}(?:\.\d{1,4})?)(?:$|[-+_@])/.exec(fillDefaults(tag)) ?? []
  if (number === undefined) return null
  return isEnterpriseTag(tag) ? `${number}+ent` : number
}

/**
 * Whether an image without a repository should be assumed to be OpenBao, because its tag is 2.5 or a later 2.x without
 * `-ent`. OpenBao's standbys serve reads since 2.5. Assuming Vault would mean the Community edition, which would make
 * the cluster look safe from lag.
 */
export const hasOpenBaoTag = (image: ServerImage | null): boolean =>
  image?.dialect === null &&
  image.edition === 'community' &&
  isVersionAtLeast(image.version ?? '', 2, 5) &&
  !isVersionAtLeast(image.version ?? '', 3)

export const isEnterpriseTag = (tag: string): boolean => /[-+_]ent\b/.test(tag)

/**
 * Reads the product, edition and version from the name of an image. An image with an `-ent` tag counts as Vault
 * Enterprise even in a custom repository. Returns null for any other custom image, because its tag need not be the
 * server's version.
 */
export function readImage(written: string, isReplaceable: boolean): ServerImage | null {
  const [name = ''] = fillDefaults(written).split('@')
  const tagAt = name.lastIndexOf(':')
  const [repository, tag] = tagAt > name.lastIndexOf('/') ? [name.slice(0, tagAt), name.slice(tagAt + 1)] : [name, '']
  if (!isServerRepository(repository) && !isEnterpriseTag(tag)) return null
  const found = {
    version: readTag(tag),
    certainty: isReplaceable || isPlaceholder(written) ? 'replaceable' : 'stated',
  } as const
  if (OF_OPENBAO.test(repository)) return { ...found, dialect: 'openbao', edition: null }
  const isEnterprise = OF_ENTERPRISE.test(repository) || isEnterpriseTag(tag)
  return { ...found, dialect: 'vault', edition: isEnterprise ? 'enterprise' : 'community' }
}
