/** A real kube-apiserver accepts the manifest of the indexed job. It has no nodes, so nothing runs. */

import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@fourtwelve/test-cluster/preflight'
import { expect, test } from 'vitest'
import { launchForTest } from '../../../../test/kit/programs.ts'
import { lacks } from '../../../../test/kit/skip.ts'
import { WAIT_TIMEOUT_MS } from '../../../../test/kit/timeouts.ts'
import { copyExample, folder, must, run } from '../packaging/packed-package.ts'

const HOST = '127.0.0.1'

function startServer(program: string, flags: Readonly<Record<string, string | number | undefined>>): void {
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`)
  launchForTest([program, ...words], { cwd: folder, stdio: 'ignore' })
}

/** Returns the start of a command line of kubectl. */
async function startKubernetes(): Promise<string> {
  const wanted = ['etcd', 'its peers', 'kube-apiserver'].map((name) => ({ for: name, host: HOST, port: 0 }))
  const [etcdPort, peerPort, port] = await freePorts(wanted)
  const [etcd, peer, token] = [`http://${HOST}:${etcdPort}`, `http://${HOST}:${peerPort}`, randomUUID()]
  startServer('etcd', {
    'listen-client-urls': etcd,
    'advertise-client-urls': etcd,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': `default=${peer}`,
  })
  await must('openssl genrsa -out accounts.key 2048')
  writeFileSync(join(folder, 'tokens.csv'), `${token},test,1,system:masters\n`)
  writeFileSync(join(folder, 'kubeconfig'), '')
  startServer('kube-apiserver', {
    'etcd-servers': etcd,
    'bind-address': HOST,
    'advertise-address': HOST,
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'cert-dir': 'certificates',
    'token-auth-file': 'tokens.csv',
    'service-account-issuer': `https://${HOST}:${port}`,
    'service-account-key-file': 'accounts.key',
    'service-account-signing-key-file': 'accounts.key',
  })
  const server = `--server https://${HOST}:${port} --certificate-authority certificates/apiserver.crt`
  const kubectl = `kubectl --kubeconfig kubeconfig --cache-dir cache ${server} --token ${token}`
  await expect.poll(() => run(`${kubectl} get namespace default`), { interval: 2_000 }).toMatchObject({ code: 0 })
  return kubectl
}

const isSkipped =
  lacks('kube-apiserver', '--version') ||
  lacks('etcd', '--version') ||
  lacks('kubectl', 'version', '--client') ||
  lacks('openssl', 'version')

test.skipIf(isSkipped)('kube-apiserver accepts the indexed job, and would notice a mistake in it', async () => {
  const kubectl = await startKubernetes()
  const apply = `${kubectl} apply --validate=strict --warnings-as-errors --filename job.yaml`
  copyExample('several-machines.kubernetes.yaml', 'job.yaml')
  const file = join(folder, 'job.yaml')
  const manifest = readFileSync(file, 'utf8')

  writeFileSync(file, manifest.replace('completionMode: Indexed', 'completionMode: NonIndexed'))
  expect((await run(`${apply} --dry-run=server`)).out).toContain('requires indexed completion mode')

  writeFileSync(file, manifest)
  expect((await must(apply)).split('\n')).toEqual([
    'configmap/fourtwelve created',
    'persistentvolumeclaim/fourtwelve-parts created',
    'job.batch/fourtwelve-parts created',
    'job.batch/fourtwelve-merge created',
  ])

  // There is no node, so the test sets the status that a running container would cause.
  const wait = /^# +kubectl (wait .*) --timeout=5m$/m.exec(manifest)?.[1]
  expect((await run(`${kubectl} ${wait} --timeout=1s`)).out).toContain('timed out')
  writeFileSync(join(folder, 'ready.json'), JSON.stringify({ status: { active: 1, ready: 1 } }))
  await must(`${kubectl} patch job/fourtwelve-merge --subresource=status --type=merge --patch-file ready.json`)
  expect(await must(`${kubectl} ${wait} --timeout=${WAIT_TIMEOUT_MS}ms`)).toContain('condition met')
})
