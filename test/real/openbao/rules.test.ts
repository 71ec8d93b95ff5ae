/** Plays OpenBao's rules in simulated time, and checks the invariants on what happened. */

import { createHistoryChecker } from '@fourtwelve/checker'
import { explain } from '@fourtwelve/explain'
import {
  callRecord,
  inconsistentFields,
  linkId,
  micros,
  milliseconds,
  nodeId,
  replyRecord,
  seconds,
  vaultRequest,
  type Method,
  type Micros,
  type VaultRequest,
} from '@fourtwelve/protocol'
import type { SendResult } from '@fourtwelve/runtime-contract'
import { startRun } from '@fourtwelve/scenario/simulated'
import { parseScenario, type Scenario } from '@fourtwelve/scenario'
import { describe, expect, test } from 'vitest'
import { LAG_RULES, RULES } from './rules.ts'
import { runRule, prepare, RELEASE_MS, VARIANTS, type Request, type Twin, type Variant } from './twin.ts'

const [ACTIVE, STANDBY, OTHER] = [nodeId(0), nodeId(1), nodeId(2)]
const link = linkId(ACTIVE, STANDBY)

function toVaultRequest(request: Request, rootToken: string): VaultRequest {
  const { method, token = rootToken, body, index = [], inconsistent = [], forward = '', wrapTtl = '' } = request
  const [path, query] = request.path.split('?')
  return vaultRequest(method as Method, path, {
    query: Object.fromEntries(new URLSearchParams(query)),
    token,
    index,
    forward,
    wrapTtl,
    noForwarding: request.noForwarding === true,
    ...(request.login && {
      inlineAuth: {
        method: 'POST',
        path: request.login.path,
        headerNamespace: '',
        body: { kind: 'json', value: request.login.body as never },
      },
    }),
    ...inconsistentFields(inconsistent),
    ...(body === undefined ? {} : { body: { kind: 'json', value: body as never } }),
  })
}

function simulate(variant: Variant) {
  const file = { dialect: 'openbao', topology: { standbys: 2 }, server: VARIANTS[variant], steps: [{ wait: '24h' }] }
  const { scenario } = parseScenario(JSON.stringify(file), { file: variant }) as { scenario: Scenario }
  const checker = createHistoryChecker()
  const { simulation } = startRun(scenario, { observe: (record) => checker.observe(record), realCrypto: null })
  const pass = (time: Micros): Promise<void> => {
    let isOver = false
    simulation.after(time, () => (isOver = true))
    return Promise.resolve(simulation.run(micros(simulation.now() + time), () => isOver))
  }
  let id = 0
  let lastLine = ''
  const twin: Twin = {
    send(to, given) {
      const [node, request] = [to === 'active' ? ACTIVE : STANDBY, toVaultRequest(given, simulation.rootToken)]
      const attempt = { id: ++id, operation: id, attempt: 1, session: 'rules', node, request }
      lastLine = `${given.method} https://bao.example.com/v1/${given.path}`
      let result: SendResult | undefined
      simulation.record(callRecord(simulation.now(), attempt))
      simulation.send(node, id, request, (received) => (result = received))
      if (given.releases === true)
        simulation.after(milliseconds(RELEASE_MS), () => simulation.inject({ kind: 'release', link }))
      simulation.run(micros(simulation.now() + seconds(1)), () => result !== undefined)
      if (result?.kind !== 'reply') throw new Error(`no response to ${given.path}`)
      simulation.record(replyRecord(simulation.now(), attempt, result))
      const { reply, served } = result.value
      const by = served.servedBy === ACTIVE ? 'active' : 'standby'
      return Promise.resolve({ ...reply, retryAfter: reply.headers?.['Retry-After'] ?? null, by })
    },
    async hold() {
      await pass(milliseconds(200))
      simulation.inject({ kind: 'hold', link, after: 0, rejections: 0 })
    },
    release: () => Promise.resolve(simulation.inject({ kind: 'release', link })),
    async killOthers() {
      for (const node of [OTHER, ACTIVE]) simulation.inject({ kind: 'kill', node })
      // Several election timeouts, after which the standby follows no node.
      await pass(seconds(24))
    },
  }
  return { twin, checker, pass, readLastLine: () => lastLine }
}

describe.each(Object.keys(VARIANTS) as Variant[])('OpenBao, %s', (variant) => {
  const { twin, checker, pass, readLastLine } = simulate(variant)
  const lagErrors: string[] = []

  test('mounts what the rules need', async () => {
    await prepare(twin)
    await pass(seconds(2))
    expect((await twin.send('standby', { method: 'GET', path: 'kv/data/shared' })).status).toBe(200)
  })

  test.each(RULES.filter((rule) => rule.variant === variant))('$name', async (rule) => {
    const summary = await runRule(twin, rule, RULES.indexOf(rule))
    expect(summary).toMatchObject(rule.expected)
    const { status, by, errors = [] } = summary
    if (LAG_RULES.includes(rule) && by === 'standby' && errors.length > 0)
      lagErrors.push(`URL: ${readLastLine()}\nCode: ${status}. Errors:\n\n* ${errors[0]}\n`)
  })

  if (variant === 'default')
    test('returns only errors for which `explain` names lag as a possible cause', () => {
      expect(lagErrors.length).toBeGreaterThan(20)
      expect(lagErrors.filter((text) => explain(text).errors[0]?.lag !== 'possibly')).toEqual([])
    })

  test('violates no invariant', () => {
    expect(checker.verdicts().filter(({ verdict }) => verdict === 'violated')).toEqual([])
    expect(checker.verdicts().find(({ name }) => name === 'response-index-covers-write')?.verdict).toBe('held')
  })
})
