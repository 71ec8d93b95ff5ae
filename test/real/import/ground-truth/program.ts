/** Runs the jobs of a workload on a real cluster, and counts their wrong results without looking at any audit log. */

import { Agent, request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { makeRandom } from '../../../../packages/tools/importer/test/made-up-log.ts'
import { ask, type RealCluster } from '../../../kit/real-servers.ts'
import { NO_SECRET, planStep, type Plan, type Secret, type Step } from './secret-model.ts'
import { changesPolicy, type Workload } from './workloads.ts'

export const DELAYED_NODE = 1
const JOBS_PER_WORKER = { short: 8, long: 4 }
const SHORT_PAUSE_MS_MAX = 30
const RETRY_WAIT_MS = 600
const CAPABILITIES = ['create', 'read', 'update', 'patch', 'delete', 'list']
const ROLES = ['changer', 'follower']

interface Client {
  readonly role: string
  readonly chooseNode: () => number
  readonly agent: Agent
  token: string
}

const countTo = (length: number): readonly number[] => Array.from({ length }, (_, at) => at)

const allow = (...paths: readonly string[]) => ({
  policy: JSON.stringify({ path: Object.fromEntries(paths.map((path) => [path, { capabilities: CAPABILITIES }])) }),
})

export class Program {
  /** Every path that the program requests contains this name, so that programs can share a cluster. */
  readonly name: string
  readonly workload: Workload
  /** `errors` are unexpected error statuses, and `silent` are stale answers and lost changes. */
  readonly wrong = { errors: 0, silent: 0 }
  readonly #cluster: RealCluster
  readonly #secrets = new Map<string, Secret>()
  readonly #oldTokens = new Map<string, string>()
  readonly #jobs: readonly number[]

  constructor(name: string, workload: Workload, cluster: RealCluster) {
    this.name = name
    this.workload = workload
    this.#cluster = cluster
    this.#jobs = countTo(JOBS_PER_WORKER[workload.pause])
  }

  async prepare(): Promise<void> {
    const { name, workload } = this
    const post = (path: string, body?: object) => ask(this.#cluster.active, 'POST', path, body)
    const workers = countTo(workload.workers)
    await post(`sys/auth/${name}`, { type: 'approle' })
    const changed = changesPolicy(workload) ? `sys/policies/acl/${name}-*` : `${name}/*`
    await post(`sys/policies/acl/${name}`, allow(changed, 'auth/token/create*', `auth/token/roles/${name}-*`))
    for (const role of ROLES) {
      const token_policies = [name, ...workers.map((worker) => `${name}-${worker}`)]
      await post(`auth/${name}/role/${role}`, { token_policies, token_ttl: '1h' })
      await post(`auth/${name}/role/${role}/role-id`, { role_id: role })
      await post(`auth/${name}/role/${role}/custom-secret-id`, { secret_id: role })
      for (const worker of workers) {
        const { auth } = await post(`auth/${name}/login`, { role_id: role, secret_id: role })
        this.#oldTokens.set(`${role} ${worker}`, auth.client_token)
      }
    }
    for (const worker of changesPolicy(workload) ? workers : []) {
      const { path, body } = this.#planPolicy(worker, -1)
      await post(path, body)
    }
    const folders = new Set(workers.flatMap((worker) => this.#jobs.map((job) => this.#nameFolder(worker, job))))
    for (const folder of workload.secret === 'new' ? [] : folders) {
      const { path, body, after } = this.#plan('write', folder)
      await post(path, body)
      this.#secrets.set(folder, after)
    }
  }

  async run(outlastLag: () => Promise<void>): Promise<void> {
    await Promise.all(countTo(this.workload.workers).map((worker) => this.#runWorker(worker, outlastLag)))
  }

  /** Counts the secrets whose final state on the active node shows that an accepted change was lost. */
  async countLostChanges(): Promise<void> {
    const root = { role: 'root', chooseNode: () => 0, agent: new Agent(), token: this.#cluster.active.token }
    for (const folder of this.#secrets.keys()) {
      const plan = this.#plan('read-metadata', folder)
      if (!isRight(plan, await this.#send(root, plan))) this.wrong.silent += 1
    }
  }

  async #runWorker(worker: number, outlastLag: () => Promise<void>): Promise<void> {
    const { client, token, connection, pause, rest, seed } = this.workload
    const random = makeRandom(seed + (worker + 1) / 10)
    const nodes = this.#cluster.nodes.length
    const connect = (role: string, node: number): Client => ({
      role,
      chooseNode: () => (connection === 'kept' ? node % nodes : Math.floor(random() * nodes)),
      agent: new Agent({ keepAlive: connection === 'kept' }),
      token: this.#oldTokens.get(`${role} ${worker}`) ?? '',
    })
    const follower = connect('follower', DELAYED_NODE + worker)
    const changer = client === 'same' ? follower : connect('changer', Math.floor(random() * nodes))
    const wait = async (ms: number) => {
      if (pause === 'long') await outlastLag()
      await sleep(ms)
    }
    for (const job of this.#jobs) {
      const folder = this.#nameFolder(worker, job)
      if (token !== 'old') for (const one of new Set([changer, follower])) await this.#replaceToken(one, worker)
      await wait(rest * (0.5 + random()))
      await this.#perform(changer, folder, this.#planChange(worker, job))
      await wait(SHORT_PAUSE_MS_MAX * random())
      await this.#perform(follower, folder, this.#planNext(worker, job))
    }
    for (const { agent } of [changer, follower]) agent.destroy()
  }

  #nameFolder(worker: number, job: number): string {
    return this.workload.secret === 'same' ? `worker-${worker}` : `job-${worker}-${job}`
  }

  #find(folder: string): Secret {
    return this.#secrets.get(folder) ?? NO_SECRET
  }

  #plan(step: Step, folder: string, job: number = -1): Plan {
    return planStep(step, this.#find(folder), { mount: this.name, folder, value: `job ${job}` })
  }

  #planChange(worker: number, job: number): Plan {
    const { change } = this.workload
    if (change === 'grant' || change === 'revoke') return this.#planPolicy(worker, job)
    if (change === 'token-role') return this.#planTokenRole('roles', 204, worker, job)
    return this.#plan(change, this.#nameFolder(worker, job), job)
  }

  #planNext(worker: number, job: number): Plan {
    const { change, next } = this.workload
    if (change === 'token-role') return this.#planTokenRole('create', 200, worker, job)
    const folder = this.#nameFolder(worker, job)
    const plan = this.#plan(next, folder, job)
    return change === 'revoke' ? { ...plan, status: 403, after: this.#find(folder) } : plan
  }

  /** Plans the creation of a job's token role, or of a token with that role. */
  #planTokenRole(endpoint: 'roles' | 'create', status: number, worker: number, job: number): Plan {
    const path = `auth/token/${endpoint}/${this.name}-${worker}-${job}`
    return { method: 'POST', path, body: {}, status, after: this.#find(this.#nameFolder(worker, job)) }
  }

  /** Plans the write of a worker's policy that grants or revokes the access to the secrets of its jobs up to `job`. */
  #planPolicy(worker: number, job: number): Plan {
    const allowed = this.#jobs.filter((one) => (this.workload.change === 'grant' ? one <= job : one > job))
    const body = allow('unused', ...allowed.map((one) => `${this.name}/+/${this.#nameFolder(worker, one)}/*`))
    const after = this.#find(this.#nameFolder(worker, job))
    return { method: 'POST', path: `sys/policies/acl/${this.name}-${worker}`, body, status: 204, after }
  }

  /** Gives the client a new token, by a login or as a child of its old token. */
  async #replaceToken(client: Client, worker: number): Promise<void> {
    const { role } = client
    const { token, ...sent } =
      this.workload.token === 'child'
        ? { token: this.#oldTokens.get(`${role} ${worker}`) ?? '', path: 'auth/token/create', body: { ttl: '20m' } }
        : { token: '', path: `auth/${this.name}/login`, body: { role_id: role, secret_id: role } }
    const reply = await this.#send({ ...client, token }, { method: 'POST', ...sent })
    if (reply.status !== 200) throw new Error(`${sent.path} failed for ${this.name}: ${JSON.stringify(reply)}`)
    client.token = reply.auth.client_token
  }

  /** Sends a request, and retries it after an unexpected error. An error counts even if its retry succeeds. */
  async #perform(client: Client, folder: string, plan: Plan): Promise<void> {
    for (let attempt = 0; attempt <= this.workload.retries; attempt += 1) {
      if (attempt > 0) await sleep(RETRY_WAIT_MS)
      const reply = await this.#send(client, plan)
      if (isRight(plan, reply)) return void this.#secrets.set(folder, plan.after)
      this.wrong[reply.status < 400 ? 'silent' : 'errors'] += 1
      if (reply.status < 400) return
    }
  }

  async #send({ chooseNode, agent, token }: Client, { method, path, body }: Pick<Plan, 'method' | 'path' | 'body'>) {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json'
    const headers = { 'X-Vault-Token': token, 'Content-Type': type }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(`${this.#cluster.node(chooseNode()).address}/v1/${path}`, { method, agent, headers }, resolve)
        .on('error', reject)
        .end(JSON.stringify(body))
    })
    return { ...JSON.parse((await text(response)) || '{}'), status: response.statusCode }
  }
}

const isRight = (plan: Plan, { status, data }): boolean =>
  status === plan.status && (status !== 200 || plan.isFresh?.(data) !== false)
