/** Vault's CLI initializes and unseals a cluster through its one port. */

import { describe, expect, test } from 'vitest'
import { send } from '../../../../../test/kit/requests.ts'
import { serve } from '../../../../../test/kit/serve.ts'
import { leaveRowsToLong } from '../../../../../test/kit/long-tests.ts'
import { lacks } from '../../../../../test/kit/skip.ts'
import { folder, run } from '../../packaging/packed-package.ts'

const POLL = { interval: 200 }

async function startUninitialized(...flags: readonly string[]) {
  const { ready } = await serve({}, '--one-port', '--uninitialized', '--lag', '0s', ...flags)
  let secrets = { root_token: '', unseal_keys_hex: [] as string[] }

  /** The CLI does not retry, so each command must work at once. */
  async function vault(words: string, code = 0, address = ready.vault_addr): Promise<string> {
    const variables = `HOME=${folder} VAULT_MAX_RETRIES=0 VAULT_FORMAT=json VAULT_TOKEN=${secrets.root_token}`
    const ended = await run(`${variables} VAULT_ADDR=${address} vault ${words}`)
    expect(ended.code, `${words}: ${ended.out}`).toBe(code)
    return ended.out
  }
  async function initialize(): Promise<void> {
    expect(JSON.parse(await vault('status', 2))).toMatchObject({ initialized: false })
    secrets = JSON.parse(await vault('operator init -key-shares=2 -key-threshold=2'))
  }
  async function unseal(address?: string): Promise<void> {
    const [first, second] = secrets.unseal_keys_hex
    await vault(`operator unseal ${first}`, 0, address)
    expect(JSON.parse(await vault('status', 2, address))).toMatchObject({ initialized: true, progress: 1 })
    expect(JSON.parse(await vault(`operator unseal ${second}`, 0, address))).toMatchObject({ sealed: false })
  }
  async function use(mount: string): Promise<void> {
    await vault(`secrets enable -path=${mount} kv`)
    await vault(`kv put ${mount}/app color=blue`)
    expect(JSON.parse(await vault(`kv get ${mount}/app`)).data).toEqual({ color: 'blue' })
  }
  async function inject(fault: string, node?: string): Promise<void> {
    const response = await send(ready.control, `/${fault}`, { body: { node } })
    expect(response.status, response.text).toBe(200)
  }
  const readHealth = async (node: string) => (await send(ready.addresses[node], 'sys/health')).status
  const findLeader = async () =>
    (await send(ready.control, '/status')).body.nodes.find(({ role }) => role === 'active')?.node
  return { ready, vault, initialize, unseal, use, inject, readHealth, findLeader }
}

describe.skipIf(lacks('vault', 'version'))('through one port', () => {
  test.each(['plain', ...leaveRowsToLong(['worst-case'])])('a single node is unsealed twice: %s', async (mode) => {
    const { vault, initialize, unseal, use } = await startUninitialized('--standbys', '0', '--balancer', mode)
    await initialize()
    await unseal()
    await use('first')
    await vault('operator seal')
    expect(await vault('read first/app', 2)).toContain('503')
    await unseal()
    await use('second')
  })

  test.each(['perfstandbyok', 'worst-case'])('a cluster is used before its standbys are unsealed: %s', async (mode) => {
    const { ready, initialize, unseal, use, readHealth } = await startUninitialized('--balancer', mode)
    await initialize()
    await unseal()
    await use('first')
    await expect.poll(() => readHealth('n1'), POLL).toBe(503)
    await unseal(ready.addresses['n1'])
    await expect.poll(() => readHealth('n1'), POLL).toBe(473)
  })

  test.each(['perfstandbyok', ...leaveRowsToLong(['worst-case'])])(
    'after a seal, no sealed standby takes over, and one unseal is enough: %s',
    async (mode) => {
      const { ready, vault, initialize, unseal, use, findLeader, readHealth } = await startUninitialized(
        '--balancer',
        mode,
      )
      await initialize()
      await unseal()
      await vault('operator seal')
      await expect.poll(findLeader, POLL).toBeUndefined()
      // A load balancer with health checks uses n0 until a check has failed.
      const readError = async () => (await send(ready.vault_addr, 'sys/mounts')).text
      if (mode !== 'worst-case') await expect.poll(readError, POLL).toContain('no healthy node')
      await unseal()
      await expect.poll(() => readHealth('n0'), POLL).toBe(200)
      await expect.poll(async () => (await send(ready.vault_addr, 'sys/health')).status, POLL).toBe(200)
      await use('first')
    },
  )

  test('another leader than n0 is initialized, and the status fails without a quorum', async () => {
    const { ready, vault, initialize, unseal, use, inject, findLeader } = await startUninitialized(
      '--set',
      'switches.failover=quick',
    )
    await vault('status', 2)
    await inject('step-down')
    await expect.poll(findLeader, POLL).toMatch(/n[12]/)
    await initialize()
    await unseal()
    await use('first')
    const leader = await findLeader()
    for (const node of Object.keys(ready.addresses)) if (node !== leader) await inject('kill', node)
    await expect.poll(async () => (await send(ready.vault_addr, 'sys/seal-status')).status, POLL).toBe(503)
    expect(await vault('status', 1)).toContain('no healthy node')
  })
})
