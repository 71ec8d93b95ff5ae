/**
 * The correct client that every other client of the corpus varies. Its job is a deployment: it counts a release, copies
 * the database's password into the application's secret, deletes the request for the deployment, and hands on the
 * password that the application's secret then has. The clients are JavaScript, so that Node.js 20 runs them as they are.
 */

import { setTimeout as sleep } from 'node:timers/promises'

/**
 * @typedef {{ method: string, path: string, body?: object }} Call
 * @typedef {{ status: number, body?: object, location?: string | null, retryAfter?: string | null }} Reply
 *   The status is 0 if the connection failed.
 * @typedef {object} Surroundings
 * @property {string} url
 * @property {string} [providedToken] The value of VAULT_TOKEN, if it is set.
 * @property {(password: string) => void} deliver Hands the password on to the application.
 * @property {number} polls How often a daemon polls before it ends.
 * @property {(load: () => Promise<string>) => Promise<string>} [cache] Returns what an earlier run has loaded, if any.
 */

/**
 * @typedef {object} Variation
 * @property {string} name
 * @property {string} description
 * @property {typeof Client} Client
 * @property {'file' | 'daemon'} [output] Without it, the program prints the password.
 * @property {'openbao'} [dialect] Without it, the cluster follows Vault's rules.
 * @property {boolean} [getsToken] Whether its author leaves out `--no-token`.
 * @property {string[]} [ignoredFields] The fields that its author would tell `grade` to ignore.
 */

/**
 * @typedef {object} Label
 * @property {string} [source] The URL of a public report of a similar mistake.
 * @property {'requests' | 'data' | 'exit code' | 'printed secret' | 'file'} changes What the bug changes when it strikes.
 * @typedef {Variation & Label} Bug
 */

export const JOB = 'deploy-42'
export const PATIENCE_MS = 60_000
const TIMEOUT_MS = 30_000
const REDIRECTS_MAX = 5

export class VaultError extends Error {
  /** @param {Call} call @param {Reply} reply */
  constructor({ method, path }, { status }) {
    super(`${method} ${path} got ${status === 0 ? 'no response' : status}`)
    this.status = status
  }
}

export class Client {
  user = 'ci'
  token = ''
  index = ''

  /** @param {Surroundings} surroundings */
  constructor({ url, providedToken, deliver, polls, cache = (load) => load() }) {
    this.url = url
    this.providedToken = providedToken
    this.deliver = deliver
    this.polls = polls
    this.cache = cache
  }

  /** @returns {Record<string, string>} */
  headers() {
    return { ...(this.token && { 'X-Vault-Token': this.token }), ...(this.index && { 'X-Vault-Index': this.index }) }
  }

  /** Sends one HTTP request. @returns {Promise<Reply>} */
  async send(url, { method, body }, headers = this.headers()) {
    const controller = new AbortController()
    const timer = this.startTimeout(controller)
    let response, text
    try {
      const options = { method, headers, redirect: this.redirectMode(), signal: controller.signal }
      response = await fetch(url, body === undefined ? options : { ...options, body: JSON.stringify(body) })
      text = await response.text()
    } catch {
      return { status: 0 }
    } finally {
      clearTimeout(timer)
    }
    this.rememberIndex(response.headers.get('X-Vault-Index'))
    const [location, retryAfter] = [response.headers.get('Location'), response.headers.get('Retry-After')]
    return { status: response.status, body: this.parse(response.status, text), location, retryAfter }
  }

  startTimeout(controller) {
    return setTimeout(() => controller.abort(), TIMEOUT_MS)
  }

  redirectMode() {
    return 'manual'
  }

  rememberIndex(index) {
    this.index = index ?? this.index
  }

  parse(status, text) {
    return status === 200 ? JSON.parse(text) : undefined
  }

  /** Sends a request, and follows its redirects. @param {Call} call */
  async attempt(call) {
    let reply = await this.send(`${this.url}/v1/${call.path}`, call)
    for (let count = 0; reply.status === 307 && count < REDIRECTS_MAX; count++)
      reply = await this.redirect(new URL(reply.location, this.url), call, count)
    return reply
  }

  redirect(location, call, _count) {
    return this.send(location, call)
  }

  /** @param {Reply} reply @param {Call} [_call] */
  isRetryable({ status }, _call) {
    return [0, 307, 412, 429].includes(status) || status >= 500
  }

  /** Returns the milliseconds before a retry, or null to give up. */
  backOff(retry, elapsedMs, _reply) {
    return elapsedMs < PATIENCE_MS ? Math.min(150 * 2 ** retry, 2_000) : null
  }

  now() {
    return Date.now()
  }

  /** Repeats a request until it gets a final reply. @param {Call} call */
  async retry(call) {
    const start = this.now()
    for (let retry = 0; ; retry++) {
      const reply = await this.attempt(call)
      const waitMs = this.isRetryable(reply, call) ? this.backOff(retry, this.now() - start, reply) : null
      if (waitMs === null) return reply
      await sleep(waitMs)
      call = await this.prepareRetry(call, reply)
    }
  }

  async prepareRetry(call, _reply) {
    return call
  }

  /** Returns the body of a successful reply, and throws for any other. */
  unwrap(call, reply) {
    if (reply.status < 200 || reply.status > 299) throw new VaultError(call, reply)
    return reply.body
  }

  async request(method, path, body) {
    const call = { method, path, body }
    return this.unwrap(call, await this.retry(call))
  }

  /** Sends a request without retries. */
  async requestOnce(method, path, body) {
    const call = { method, path, body }
    return this.unwrap(call, await this.attempt(call))
  }

  /** Repeats some work from its start for as long as it fails with a retryable error. */
  async repeat(work) {
    const start = this.now()
    for (let retry = 0; ; retry++) {
      try {
        return await work()
      } catch (error) {
        const isTemporary = error instanceof VaultError && this.isRetryable(error)
        const waitMs = isTemporary ? this.backOff(retry, this.now() - start, error) : null
        if (waitMs === null) throw error
        await sleep(waitMs)
      }
    }
  }

  async read(name) {
    return (await this.request('GET', `secret/data/${name}`)).data.data
  }

  write(name, data, options) {
    return this.request('POST', `secret/data/${name}`, { data, options })
  }

  async login() {
    this.token = (await this.request('POST', `auth/userpass/login/${this.user}`, { password: 'pw' })).auth.client_token
  }

  async readPassword() {
    return (await this.read('db')).password
  }

  readCounter() {
    return this.read('counter')
  }

  /** The counter names the job that last raised it, so a job that begins again does not count twice. */
  async countRelease() {
    const counter = await this.readCounter()
    const release = counter.job === JOB ? counter.release : counter.release + 1
    await this.write('counter', { release, job: JOB })
    return release
  }

  async publish(secret) {
    await this.write('app', secret)
  }

  async deleteRequest() {
    await this.request('DELETE', 'secret/data/request')
  }

  async readBack() {
    return (await this.read('app')).password
  }

  async work() {
    const password = await this.readPassword()
    const release = await this.countRelease()
    await this.publish({ password, release })
    await this.deleteRequest()
    this.deliver(await this.readBack())
  }

  async run() {
    await this.login()
    await this.work()
  }
}
