/**
 * IP addresses and CIDR blocks, as Go and Vault's libraries parse and print them (BEHAVIOR.md#bound-cidrs).
 * Invariant: the errors are their own texts.
 */

import type { Result } from './decode.ts'
import { goQuote } from './text.ts'

/** An address, or all addresses that begin with the same `length` bits. */
interface Block {
  /** 32 for IPv4, 128 for IPv6. */
  readonly width: 32 | 128
  readonly address: bigint
  readonly length: number
}

/**
 * The text that Vault keeps of a bound address: `10.0.0.1/32` becomes `10.0.0.1`. What has a slash and is no address is
 * taken for a UNIX socket, which no client has.
 */
export function boundAddress(text: string): Result<string> {
  const block = parseBlock(text)
  if (block !== null) return { value: textOf(block) }
  const isSocket = text.length > 1 && (text.startsWith('.') || text.includes('/'))
  if (isSocket) return { value: goQuote(goQuote(text)) }
  const reason = `Unable to convert ${goQuote(text)} to an IPv4 or IPv6 address, or a UNIX Socket`
  return { error: `error parsing address ${goQuote(text)}: ${reason}` }
}

/** The error is that of the first one that has none. */
export function boundAddresses(texts: readonly string[]): Result<readonly string[]> {
  const values: string[] = []
  for (const text of texts) {
    const address = boundAddress(text)
    if ('error' in address) return address
    values.push(address.value)
  }
  return { value: values }
}

/** Why a list is not one of CIDR blocks, each with its length; null if it is. */
export function cidrError(texts: readonly string[]): string | null {
  const wrong = texts.find((text) => !text.includes('/') || parseBlock(text) === null)
  return wrong === undefined ? null : `invalid CIDR address: ${wrong}`
}

/** Whether an address is in one of these blocks. */
export function isInBlocks(address: string, blocks: readonly string[]): boolean {
  const inner = parseBlock(address)
  return inner !== null && blocks.some((text) => contains(parseBlock(text), inner))
}

/** Whether each of `inner` is within one of `outer`. */
export const areWithin = (inner: readonly string[], outer: readonly string[]): boolean =>
  inner.every((text) => isInBlocks(text, outer))

const contains = (outer: Block | null, inner: Block): boolean =>
  outer !== null &&
  outer.width === inner.width &&
  outer.length <= inner.length &&
  outer.address >> BigInt(outer.width - outer.length) === inner.address >> BigInt(inner.width - outer.length)

const LENGTH = /^\d{1,3}$/

function parseBlock(text: string): Block | null {
  const slash = text.indexOf('/')
  const bare = slash === -1 ? text : text.slice(0, slash)
  const v4 = parseIpv4(bare)
  const v6 = v4 === null ? parseIpv6(bare) : null
  const isMapped = v6 !== null && v6 >> 32n === 0xffffn
  const address = v4 ?? (isMapped ? v6 & 0xffff_ffffn : v6)
  if (address === null) return null
  const width = v4 !== null || isMapped ? 32 : 128
  if (slash === -1) return { width, address, length: width }
  const given = text.slice(slash + 1)
  const length = Number(given) - (isMapped ? 96 : 0)
  return LENGTH.test(given) && length >= 0 && length <= width ? { width, address, length } : null
}

/** Go rejects zeros in front, because some programs take them for octal numbers. */
const IPV4_PART = /^(?:0|[1-9]\d{0,2})$/

function parseIpv4(text: string): bigint | null {
  const parts = text.split('.')
  if (parts.length !== 4 || !parts.every((part) => IPV4_PART.test(part) && Number(part) < 256)) return null
  return parts.reduce((sum, part) => (sum << 8n) | BigInt(part), 0n)
}

const IPV6_PART = /^[\da-f]{1,4}$/i
const IPV6_PARTS = 8

function parseIpv6(text: string): bigint | null {
  const dotted = /^(.*:)(\d[\d.]*\.\d+)$/.exec(text)
  const v4 = dotted === null ? null : parseIpv4(dotted[2] ?? '')
  if (dotted !== null && v4 === null) return null
  const plain = v4 === null ? text : `${dotted?.[1] ?? ''}${(v4 >> 16n).toString(16)}:${(v4 & 0xffffn).toString(16)}`
  const halves = plain.split('::')
  if (halves.length > 2) return null
  const [front = [], back = []] = halves.map((half) => (half === '' ? [] : half.split(':')))
  const missing = IPV6_PARTS - front.length - back.length
  if (halves.length === 2 ? missing < 1 : missing !== 0) return null
  const parts = [...front, ...Array.from({ length: missing }, () => '0'), ...back]
  if (!parts.every((part) => IPV6_PART.test(part))) return null
  return parts.reduce((sum, part) => (sum << 16n) | BigInt(`0x${part}`), 0n)
}

const textOf = ({ width, address, length }: Block): string => {
  const text = width === 32 ? ipv4Text(address) : ipv6Text(address)
  return length === width ? text : `${text}/${length}`
}

const ipv4Text = (address: bigint): string => [24n, 16n, 8n, 0n].map((bits) => (address >> bits) & 0xffn).join('.')

/** The first of the longest runs of zeros becomes `::`, unless it has one part. */
function ipv6Text(address: bigint): string {
  const parts = Array.from({ length: IPV6_PARTS }, (_, at) =>
    ((address >> BigInt(16 * (IPV6_PARTS - 1 - at))) & 0xffffn).toString(16),
  )
  let longest = { at: 0, length: 1 }
  for (let at = 0; at < IPV6_PARTS; at += 1) {
    const end = parts.findIndex((part, index) => index >= at && part !== '0')
    const length = (end === -1 ? IPV6_PARTS : end) - at
    if (length > longest.length) longest = { at, length }
  }
  if (longest.length === 1) return parts.join(':')
  return `${parts.slice(0, longest.at).join(':')}::${parts.slice(longest.at + longest.length).join(':')}`
}
