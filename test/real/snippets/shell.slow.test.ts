import { SNIPPETS } from '@fourtwelve/comparison'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { BIN } from '../../../packages/fourtwelve/test/start-process.ts'
import { createFolder } from '../../kit/folders.ts'
import { runShell } from '../../kit/programs.ts'
import { lacks } from '../../kit/skip.ts'
import { checkClient, useTlsCluster } from './client-checks.ts'
import { holdStandby, listStatuses, logIn, LOGIN, SECRET, SHORT_WAIT, startSnippetCluster } from './cluster.ts'

const PROGRAM = `set -eu
sleep() { echo "wait $1" >&2; read -r line; }
${SNIPPETS.curlRetry.text}
while [ $# -gt 0 ]; do
  curl412 -sS --fail --cacert "$VAULT_CACERT" -H "X-Vault-Token: $VAULT_TOKEN" \${2:+-d "$2"} "$VAULT_ADDR/v1/$1"
  shift 2
done`

const READ = `-s -H "X-Vault-Token: $VAULT_TOKEN" "$VAULT_ADDR/v1/${SECRET}"`

describe.skipIf(lacks('curl', '--version') || lacks('jq', '--version'))('curl', () => {
  describe.each(['sh', 'bash'])('in %s', (shell) => {
    checkClient(useTlsCluster(), 'hvac-retry-5', () => [shell, '-c', PROGRAM, shell])
  })

  test.each([
    ['the retry prints only the last body', `${SNIPPETS.curlRetry.text}\ncurl412 ${READ}`, true],
    ['a pause outlasts the lag', `${SNIPPETS.sleep.text}\ncurl ${READ}`, false],
  ])('%s', async (_, script, isHeld) => {
    await using cluster = await startSnippetCluster()
    await (isHeld ? holdStandby(cluster, 1) : cluster.lag('n1', '2s'))
    const read = runShell(script, { VAULT_ADDR: cluster.address('n1'), VAULT_TOKEN: await logIn(cluster.url) })
    expect(JSON.parse((await read).out)).toMatchObject({ data: { data: { color: 'blue' } } })
  })

  test('the examples of the manual show that a standby lags, and read a write through it', async () => {
    await using cluster = await startSnippetCluster({
      replication: { ...SHORT_WAIT, allow_forwarding_via_header: true },
    })
    await holdStandby(cluster)
    const written = ['412', 'guides/explain', 'mitigations']
      .map((page) => readFileSync(new URL(`../../../docs/${page}.md`, import.meta.url), 'utf8'))
      .join('')
      .replaceAll(/<!-- generated[^]*?<!-- end -->/g, '')
    // Scenario files, printed output and plain calls of fourtwelve are not snippets to run against a cluster. The
    // manual labels its commands for Kubernetes as not run.
    const scripts = [...written.matchAll(/^```(?!console|yaml|text)\w+\n(?!npx )([^]*?)^```/gm)]
      .map(([, script]) => script)
      .filter((script) => !script.includes('kubectl '))
    const findScript = (text: string): string =>
      scripts.find((script) => script.includes(text)) ?? expect.unreachable(`no example contains "${text}"`)
    const compareNodes = findScript('performance_standby_last_remote_wal')
    const useActiveNode = findScript('export VAULT_ADDR=')
    const explain = findScript('fourtwelve explain job.log')
    const readWrite = findScript('X-Vault-Inconsistent')
    const untested = scripts.filter((script) => ![compareNodes, useActiveNode, explain, readWrite].includes(script))
    expect(untested).toEqual([])
    const environment = {
      STANDBY: cluster.address('n1'),
      VAULT_ADDR: cluster.address('n1'),
      VAULT_TOKEN: cluster.token,
    }
    expect((await runShell(readWrite, environment)).out).toContain('"color":"red"')
    const folder = createFolder('fourtwelve-explain-')
    writeFileSync(join(folder, 'job.log'), `412 for ${await logIn(cluster.url)}`)
    const installed = `cd '${folder}'; npx() { shift; '${process.execPath}' '${BIN}' "$@"; }`
    expect((await runShell(`${installed}\n${explain}`, environment)).out).toMatch(/^The standby was \d+ entries behind/)
    const [active, standby] = (await runShell(compareNodes, environment)).out.split('\n')
    expect(Number(standby)).toBeLessThan(Number(active))
    const address = await runShell(`${useActiveNode}echo "$VAULT_ADDR"`, environment)
    expect(address.out.trim()).toBe(cluster.address('n0'))
  })
})

describe.skipIf(lacks('vault', 'version'))('the vault CLI', () => {
  test.each([
    ['fails at the first 412 by default', '', 1, 2],
    ['survives two 412s with 2 retries', SNIPPETS.envRetry2.text, 2, 0],
    ['survives three 412s with 5 retries', SNIPPETS.envRetry5.text, 3, 0],
  ])('%s, and sends a wrong password once', async (_, lines, refusals, code) => {
    await using cluster = await startSnippetCluster()
    await holdStandby(cluster, refusals)
    const environment = { VAULT_ADDR: cluster.address('n1'), VAULT_TOKEN: await logIn(cluster.url) }
    expect(await runShell(`${lines}\nvault read ${SECRET}`, environment)).toMatchObject({ code })
    await runShell(`${lines}\nvault write ${LOGIN} password=wrong`, environment)
    expect(await listStatuses(cluster, LOGIN)).toEqual([200, 400])
  })

  test.each([
    ['412', 'kv get secret/app', 0],
    ['403', 'kv get secret/app', 2],
    ['403', `read ${SECRET}`, 0],
  ])('with kv_preflight %s and retries, vault %s', async (kv_preflight, words, code) => {
    await using cluster = await startSnippetCluster({ switches: { kv_preflight } })
    await holdStandby(cluster, 1)
    const environment = { VAULT_ADDR: cluster.address('n1'), VAULT_TOKEN: await logIn(cluster.url) }
    expect(await runShell(`${SNIPPETS.envRetry5.text}\nvault ${words}`, environment)).toMatchObject({ code })
  })
})
