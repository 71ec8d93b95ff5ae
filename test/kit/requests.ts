/** Sends the HTTP requests of tests to a real or a served Vault, or to the control API. */

interface RequestOptions {
  /** The default method is POST if there is a body, and GET otherwise. */
  readonly method?: string | undefined
  /** An empty token is not sent. */
  readonly token?: string | undefined
  /** A string or a Uint8Array is sent as it is, and any other value as JSON. */
  readonly body?: unknown
  readonly headers?: Headers | Readonly<Record<string, string>>
  /** Redirects are followed by default. */
  readonly redirect?: 'follow' | 'manual'
  readonly signal?: AbortSignal
}

/** The fields of a body depend on the path, so tests check them with assertions instead of types. */
type Json = ReturnType<typeof JSON.parse>

export interface Reply extends Pick<Response, 'status' | 'ok' | 'redirected' | 'headers'> {
  readonly bytes: Uint8Array
  readonly text: string
  /** An empty body is read as `{}`. Reading this field throws if the body is not JSON. */
  readonly body: Json
  /** This field is short for `body.data`. */
  readonly data: Json
  /** This field is short for `body.auth`. */
  readonly auth: Json
}

/**
 * Sends a request, and reads the whole response. A path such as `sys/health` gets the prefix `/v1/`, but a path with a
 * leading slash, such as `/status`, does not.
 */
export async function send(address: string, path: string, options: RequestOptions = {}): Promise<Reply> {
  const { token = '', body, method = body === undefined ? 'GET' : 'POST', ...others } = options
  const headers = new Headers(options.headers)
  if (token !== '') headers.set('X-Vault-Token', token)
  const url = address + (path.startsWith('/') ? path : `/v1/${path}`)
  const response = await fetch(url, { ...others, method, headers, body: encodeBody(body) })
  return createReply(response, new Uint8Array(await response.arrayBuffer()))
}

function encodeBody(body: unknown): Blob | string | null {
  if (body === undefined) return null
  // After a redirect, the `fetch` of Node.js 20 can send bytes again only from a Blob.
  if (body instanceof Uint8Array) return new Blob([body as Uint8Array<ArrayBuffer>])
  return typeof body === 'string' ? body : JSON.stringify(body)
}

const createReply = ({ status, ok, redirected, headers }: Response, bytes: Uint8Array): Reply => ({
  status,
  ok,
  redirected,
  headers,
  bytes,
  get text() {
    return new TextDecoder().decode(bytes)
  },
  get body() {
    return JSON.parse(this.text || '{}')
  },
  get data() {
    return this.body.data
  },
  get auth() {
    return this.body.auth
  },
})
