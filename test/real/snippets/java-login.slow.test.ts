/** The Java snippets work with versions 6.2 and 7.0 of the driver (docs/reference/clients.md#java-retries). */

import { CLIENT_SNIPPETS as SNIPPETS } from '@fourtwelve/client'
import type { TestCluster } from 'fourtwelve'
import { readFileSync } from 'node:fs'
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { build, cleanEnvironment, JAVA, JAVA_7, start, whyNot, type Client } from '../clients/clients.ts'
import { ACTIVE, clusterForClients, STANDBY } from '../clients/cluster-for-clients.ts'
import { shouldSkip } from '../../kit/skip.ts'
import { WAIT_TIMEOUT_MS } from '../../kit/timeouts.ts'

let cluster: TestCluster

const post = (path: 'users' | 'login', password: string) =>
  fetch(`${cluster.address(ACTIVE)}/v1/auth/userpass/${path}/alice`, {
    method: 'POST',
    headers: { 'X-Vault-Token': cluster.token },
    body: JSON.stringify({ password }),
  })

/** Runs a program that logs in with the password `wonderland`. */
const runOn = (driver: Client, node: string, setting = 'with-retries') =>
  start(driver.run, {
    ...cleanEnvironment(),
    VAULT_ADDR: cluster.address(node),
    CLIENT_SETTING: setting,
    CLIENT_TASK: 'everyday',
  })

const listStatuses = async () => (await cluster.history()).flatMap((one) => (one.kind === 'reply' ? one.status : []))

describe.skipIf(shouldSkip(await whyNot(JAVA)))('the Java driver', () => {
  beforeAll(async () => {
    for (const driver of [JAVA, JAVA_7]) await build(driver)
  })
  beforeEach(async () => {
    cluster = await clusterForClients()
    await post('users', 'other')
  })
  afterEach(() => cluster.stop())

  test('is run with the calls of the snippets', () => {
    const source = readFileSync(new URL('../clients/java/src/main/java/Main.java', import.meta.url), 'utf8')
    const callOf = ({ text }: { text: string }) => text.slice(text.lastIndexOf('.'), -1)
    expect(source).toContain(`vault${callOf(SNIPPETS.javaRetry)}`)
    expect(source).toContain(`made${callOf(SNIPPETS.javaLoginRetry)}`)
  })

  test.each([JAVA, JAVA_7])('$name retries a 412 until the standby has the token', async (driver) => {
    await post('users', 'wonderland')
    await cluster.waitUntilApplied(STANDBY)
    await cluster.hold(STANDBY)
    const program = runOn(driver, STANDBY, 'after-login')
    await expect.poll(listStatuses, { timeout: WAIT_TIMEOUT_MS }).toContain(412)
    await cluster.release(STANDBY)
    await expect(program).resolves.toBe('')
  })

  test.each([
    [6, 403, JAVA],
    [7, 200, JAVA_7],
  ])('in version %i, the right password gets a %i after one wrong one', async (_, status, driver) => {
    await expect(runOn(driver, ACTIVE)).rejects.toThrow(/40[03]/)
    expect((await post('login', 'other')).status).toBe(status)
  })
})
