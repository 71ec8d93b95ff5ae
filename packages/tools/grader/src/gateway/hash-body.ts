/** Hashes the body of a response, so that the responses of two runs can be compared. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { createHash } from 'node:crypto'

export const hashBody = (body: JsonValue, text: string | Buffer): string =>
  createHash('sha256')
    .update(isJsonObject(body) ? JSON.stringify({ ...body, request_id: undefined, errors: undefined }) : text)
    .digest('base64')
