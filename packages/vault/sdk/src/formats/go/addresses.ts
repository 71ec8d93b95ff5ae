/**
 * IP addresses and CIDR blocks, as Go and Vault's libraries parse and print them (docs/vault/auth.md#bound-cidrs).
 *
 * Invariant: the error texts are the same as in those libraries.
 */

import ipaddr from 'ipaddr.js'
import type { Result } from './decode.ts'
import { goQuote } from './text.ts'

/** An address, or all addresses that begin with the same `length` bits. */
interface Block {
  readonly address: ipaddr.IPv4 | ipaddr.IPv6
  readonly length: number
}

/**
 * Normalizes a bound address as Vault does, so that `10.0.0.1/32` becomes `10.0.0.1`. An invalid address with a slash
 * is taken for a UNIX socket, which matches no client.
 */
export function boundAddress(text: string): Result<string> {
  const block = parseBlock(text)
  if (block !== null) return { value: formatBlock(block) }
  const isSocket = text.length > 1 && (text.startsWith('.') || text.includes('/'))
  if (isSocket) return { value: goQuote(goQuote(text)) }
  const reason = `Unable to convert ${goQuote(text)} to an IPv4 or IPv6 address, or a UNIX Socket`
  return { error: `error parsing address ${goQuote(text)}: ${reason}` }
}

export function boundAddresses(texts: readonly string[]): Result<readonly string[]> {
  const values: string[] = []
  for (const text of texts) {
    const address = boundAddress(text)
    if ('error' in address) return address
    values.push(address.value)
  }
  return { value: values }
}

/** Returns an error for the first text that is not a CIDR block with a prefix length, or null if all are valid. */
export function cidrError(texts: readonly string[]): string | null {
  const wrong = texts.find((text) => !text.includes('/') || parseBlock(text) === null)
  return wrong === undefined ? null : `invalid CIDR address: ${wrong}`
}

export function isInBlocks(address: string, blocks: readonly string[]): boolean {
  const inner = parseBlock(address)
  return inner !== null && blocks.some((text) => contains(parseBlock(text), inner))
}

export const areWithin = (inner: readonly string[], outer: readonly string[]): boolean =>
  inner.every((text) => isInBlocks(text, outer))

const contains = (outer: Block | null, inner: Block): boolean =>
  outer !== null &&
  outer.address.kind() === inner.address.kind() &&
  outer.length <= inner.length &&
  inner.address.match(outer.address, outer.length)

const BITS = { ipv4: 32, ipv6: 128 } as const
/** Go accepts no zone, such as `%eth0`. The longest address has 45 characters. */
const BLOCK = /^([\da-f:.]{2,45})(?:\/(\d{1,3}))?$/i

function parseBlock(text: string): Block | null {
  const [, bare = '', given] = BLOCK.exec(text) ?? []
  const written = bare.includes(':') ? parseIpv6(bare) : parseIpv4(bare)
  if (written === null) return null
  const address = written instanceof ipaddr.IPv6 && written.isIPv4MappedAddress() ? written.toIPv4Address() : written
  const hostBits = given === undefined ? 0 : BITS[written.kind()] - Number(given)
  const length = BITS[address.kind()] - hostBits
  return hostBits >= 0 && length >= 0 ? { address, length } : null
}

/** Go rejects the octal, hexadecimal and short forms that the library would accept. */
const parseIpv4 = (text: string): ipaddr.IPv4 | null =>
  ipaddr.IPv4.isValidFourPartDecimal(text) ? ipaddr.IPv4.parse(text) : null

/** A dotted end is converted first, because the library reads `::1.2.3.4` as `::ffff:1.2.3.4` and Go does not. */
function parseIpv6(text: string): ipaddr.IPv6 | null {
  const end = text.lastIndexOf(':') + 1
  const groups = parseIpv4(text.slice(end))?.toIPv4MappedAddress().parts.slice(-2)
  const plain = groups === undefined ? text : text.slice(0, end) + groups.map((group) => group.toString(16)).join(':')
  return !plain.includes('.') && ipaddr.IPv6.isValid(plain) ? ipaddr.IPv6.parse(plain) : null
}

const formatBlock = ({ address, length }: Block): string =>
  length === BITS[address.kind()] ? address.toString() : `${address.toString()}/${length}`
