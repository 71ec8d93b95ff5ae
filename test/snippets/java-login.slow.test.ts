/** The Java driver's `withRetries` repeats a rejected login (docs/reference/clients.md#java-retries). */

import { CLIENT_SNIPPETS as SNIPPETS } from '@fourtwelve/client'
import type { TestCluster } from 'fourtwelve'
import { readFileSync } from 'node:fs'
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { build, cleanEnvironment, JAVA, start, whyNot } from '../clients/clients.ts'
import { ACTIVE, clusterForClients, STANDBY } from '../clients/cluster-for-clients.ts'
import { shouldSkip } from '../kit/skip.ts'
import { WAIT_TIMEOUT_MS } from '../kit/timeouts.ts'

let cluster: TestCluster

const post = (path: 'users' | 'login', password: string) =>
  fetch(`${cluster.address(ACTIVE)}/v1/auth/userpass/${path}/alice`, {
    method: 'POST',
    headers: { 'X-Vault-Token': cluster.token },
    body: JSON.stringify({ password }),
  })

/** Runs a program that logs in with the password `wonderland`. */
const runOn = (node: string) =>
  start(JAVA.run, {
    ...cleanEnvironment(),
    VAULT_ADDR: cluster.address(node),
    CLIENT_SETTING: 'with-retries',
    CLIENT_TASK: 'everyday',
  })

const listStatuses = async () => (await cluster.history()).flatMap((one) => (one.kind === 'reply' ? one.status : []))

describe.skipIf(shouldSkip(await whyNot(JAVA)))('the Java driver', () => {
  beforeAll(() => build(JAVA))
  beforeEach(async () => {
    cluster = await clusterForClients()
    await post('users', 'other')
  })
  afterEach(() => cluster.stop())

  test('logs in with a new password once the standby has it', async () => {
    const call = SNIPPETS.javaLoginRetry.text.slice(SNIPPETS.javaLoginRetry.text.lastIndexOf('.'), -1)
    expect(readFileSync(new URL('../clients/java/src/main/java/Main.java', import.meta.url), 'utf8')).toContain(
      `made${call}`,
    )
    await cluster.waitUntilApplied(STANDBY)
    await cluster.hold(STANDBY)
    await post('users', 'wonderland')
    const program = runOn(STANDBY)
    await expect.poll(listStatuses, { timeout: WAIT_TIMEOUT_MS }).toContain(400)
    await cluster.release(STANDBY)
    await expect(program).resolves.toBe('')
  })

  test('locks a user out with one wrong password', async () => {
    await expect(runOn(ACTIVE)).rejects.toThrow('403')
    expect((await post('login', 'other')).status).toBe(403)
  })
})
