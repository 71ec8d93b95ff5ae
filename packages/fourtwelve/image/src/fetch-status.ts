/** Asks a server for its seal status and its leader, and joins both as `vault status -format=json` does. */

import { readFileSync } from 'node:fs'
import { get as plainGet, type IncomingMessage } from 'node:http'
import { get as tlsGet } from 'node:https'
import type { StatusOptions } from './options.ts'

export type Status = Readonly<Record<string, string | number | boolean>>

/** This limit is the default timeout of Vault's CLI. */
const RESPONSE_MS_MAX = 60_000
const RESPONSE_LENGTH_MAX = 65_536
const QUOTED_LENGTH_MAX = 300

/** Throws if the server does not respond, or responds with anything but a status. */
export async function fetchStatus(options: StatusOptions): Promise<Status> {
  const seal = await fetchFields('sys/seal-status', options)
  if (typeof seal['sealed'] !== 'boolean')
    throw new Error(`${options.address} returned no seal status: use the address of a Vault server`)
  // A sealed node does not answer sys/leader.
  const leader: Status = seal['sealed'] ? { ha_enabled: true } : await fetchFields('sys/leader', options)
  const withoutEmpty = Object.fromEntries(Object.entries(leader).filter(([, value]) => Boolean(value)))
  return { ...seal, ha_enabled: false, ...withoutEmpty }
}

async function fetchFields(path: string, options: StatusOptions): Promise<Status> {
  const url = new URL(`${options.address}/v1/${path}`)
  try {
    const response = await send(url, options)
    const body = await readBody(response)
    if (response.statusCode !== 200 || !body.startsWith('{'))
      throw new Error(`status ${response.statusCode}: ${body.slice(0, QUOTED_LENGTH_MAX).trim()}`)
    return JSON.parse(body) as Status
  } catch (error) {
    // If a host has several addresses, each has an error of its own.
    const cause: unknown = error instanceof AggregateError ? error.errors[0] : error
    throw new Error(`GET ${url.href}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause })
  }
}

function send(url: URL, { caFile, verifiesCertificate }: StatusOptions): Promise<IncomingMessage> {
  const get = url.protocol === 'https:' ? tlsGet : plainGet
  const options = {
    ca: caFile === null ? undefined : readFileSync(caFile),
    rejectUnauthorized: verifiesCertificate,
    signal: AbortSignal.timeout(RESPONSE_MS_MAX),
  }
  return new Promise((resolve, reject) => get(url, options, resolve).on('error', reject))
}

async function readBody(response: IncomingMessage): Promise<string> {
  let body = ''
  for await (const part of response.setEncoding('utf8')) {
    body += part
    if (body.length > RESPONSE_LENGTH_MAX) throw new Error('the response is too long for a status')
  }
  return body
}
