/**
 * Calls the control API of a live cluster.
 * Errors of the cluster and of the connection are UserErrors, which say what to do next.
 */

import { requestLocally } from '@fourtwelve/http/local-request'
import { text as readAll } from 'node:stream/consumers'
import { finished } from 'node:stream/promises'
import { asObject, isJsonObject, textsOf, type JsonObject } from '@fourtwelve/protocol'
import { tryJson, UserError } from '@fourtwelve/text'
import type { Io } from '../../terminal/io.ts'
import { CONTROL_PORT_OFFSET, DEFAULT_PORT } from '../../cluster/options.ts'

const DEFAULT_ADDRESS = `http://127.0.0.1:${DEFAULT_PORT + CONTROL_PORT_OFFSET}`
/** The environment variable with the ready file of the cluster. */
export const READY_FILE_VARIABLE = 'FOURTWELVE_READY_FILE'
/** The environment variable with the address of the control API. */
export const CONTROL_VARIABLE = 'FOURTWELVE_CONTROL'

/** Returns the address from --address, the ready file or CONTROL_VARIABLE, or else the default. Throws UserError. */
export function controlAddress(given: string | undefined, { env, readText }: Pick<Io, 'env' | 'readText'>): string {
  if (given !== undefined) return readAddress(given, '--address ')
  const file = env[READY_FILE_VARIABLE] ?? ''
  if (file !== '') return readReadyFile(file, readText)
  const address = env[CONTROL_VARIABLE] ?? ''
  return address === '' ? DEFAULT_ADDRESS : readAddress(address, `${CONTROL_VARIABLE}=`)
}

function readAddress(address: string, source: string): string {
  if (!URL.canParse(address) || !address.startsWith('http://'))
    throw new UserError(`${source}${address}: write it as ${DEFAULT_ADDRESS}`)
  return address.replace(/\/+$/, '')
}

function readReadyFile(file: string, readText: Io['readText']): string {
  const read = readText(file)
  if ('error' in read)
    throw new UserError(`${READY_FILE_VARIABLE} names ${file}: ${read.error}. Is the cluster running?`)
  const control = asObject(tryJson(read.text))['control']
  if (typeof control !== 'string')
    throw new UserError(`${READY_FILE_VARIABLE} names ${file}, which is not a ready file of fourtwelve serve`)
  return control
}

/** Sends a POST, or a GET if `body` is null, and returns the JSON response. Throws UserError if the call fails. */
export async function callControl(address: string, path: string, body: JsonObject | null): Promise<JsonObject> {
  let text = ''
  await readControl(address, path, body, (chunk) => {
    text += chunk
  })
  const response = tryJson(text)
  if (!isJsonObject(response))
    throw new UserError(`${address}/${path} did not return a JSON object: is this the control API?`)
  return response
}

/** As `callControl`, for long responses: passes each chunk to `onChunk`. */
export async function readControl(
  address: string,
  path: string,
  body: JsonObject | null,
  onChunk: (text: string) => void,
): Promise<void> {
  const fail = (error: NodeJS.ErrnoException): never => {
    const hint = 'start a cluster with fourtwelve serve, or set --address to its control API'
    throw new UserError(`no response from ${address} (${error.code ?? error.message}): ${hint}`)
  }
  const method = body === null ? 'GET' : 'POST'
  const reply = await requestLocally(`${address}/${path}`, { method }, body ?? undefined).catch(fail)
  if (reply.statusCode !== 200)
    throw new UserError(formatError(address, await readAll(reply).catch(fail), reply.statusCode))
  await finished(reply.setEncoding('utf8').on('data', onChunk)).catch(fail)
}

function formatError(address: string, text: string, status: number | undefined): string {
  const errors = textsOf(asObject(tryJson(text))['errors'])
  if (errors.length > 0) return errors.join('; ')
  return `${address} returned the status ${status ?? 'unknown'}: is this the control API?`
}
