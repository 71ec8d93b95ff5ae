import { realTime } from '@fourtwelve/live/real-time'
import { simulate, startCluster } from '@fourtwelve/test-cluster/fixture'
import { getEventListeners, once } from 'node:events'
import { readdirSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { launchForTest } from '../../../../test/kit/programs.ts'
import { send } from '../../../../test/kit/requests.ts'

test('an abort stops a cluster, rejects its waits, and frees its data directory for the next cluster', async () => {
  const options = { standbys: 1, rootToken: 'root', dataDir: createFolder('fourtwelve-signal-') }
  const controller = new AbortController()
  const first = await startCluster({ ...options, signal: controller.signal })
  await first.hold('n1')
  await send(first.url, 'secret/data/app', { token: 'root', body: { data: {} } })
  const waiting = first.waitUntilApplied('n1', Infinity).catch((error) => error)
  controller.abort('enough')

  const { signal } = new AbortController()
  const second = await startCluster({ ...options, signal })
  const { status } = await send(second.url, 'secret/data/app', { token: 'root' }).finally(second.stop)
  expect(status).toBe(200)
  expect(await waiting).toMatchObject({ name: 'AbortError', cause: 'enough' })
  expect(getEventListeners(signal, 'abort')).toEqual([])
})

test('an abort before or during the start rejects, and leaves no temporary files', async () => {
  const folder = createFolder('fourtwelve-signal-')
  vi.stubEnv('TMPDIR', folder)
  onTestFinished(() => void vi.unstubAllEnvs())
  const controller = new AbortController()
  const starting = startCluster({ standbys: 0, signal: controller.signal })
  controller.abort()
  await expect(starting).rejects.toHaveProperty('name', 'AbortError')
  await expect(startCluster({ signal: controller.signal })).rejects.toHaveProperty('name', 'AbortError')
  expect(readdirSync(folder)).toEqual([])
})

const NODE_TESTS = `
import { test } from 'node:test'
import { simulate, startCluster } from 'fourtwelve'
test('times out', { timeout: 500 }, async ({ signal }) => {
  const limits = { time: '10000d', timers: 1e9 }
  const endless = simulate({ limits, signal }, async ({ sleep }) => { for (;;) await sleep('1ms') })
  await Promise.all([startCluster({ standbys: 0, signal }), endless])
})
test('next', ({ signal }) => simulate({ signal }, ({ url }) => fetch(url + '/v1/sys/health')))
test('never calls stop', ({ signal }) => startCluster({ standbys: 0, signal }))
`

test('with the signals of node:test, the test after a timeout passes, and the process exits', async () => {
  const folder = createFolder('fourtwelve-signal-')
  const { out } = await launchForTest(
    [process.execPath, '--test-reporter=tap', '--input-type=module', '--eval', NODE_TESTS],
    { cwd: new URL('../../../../test/', import.meta.url), env: { TMPDIR: folder } },
  ).ended
  expect(out.match(/^(?:not )?ok .*/gm)).toEqual(['not ok 1 - times out', 'ok 2 - next', 'ok 3 - never calls stop'])
  expect(readdirSync(folder)).toEqual([])
})

test('calls that wait long behind a simulation share one warning, which names signal', async () => {
  const warn = vi.spyOn(process, 'emitWarning')
  onTestFinished(() => warn.mockRestore())
  const checkHealth = async ({ url }) => (await fetch(`${url}/v1/sys/health`)).text()
  const controller = new AbortController()
  const blocking = simulate({ signal: controller.signal }, async (cluster) => {
    for (;;) await checkHealth(cluster).then(() => realTime.sleep(1_000))
  }).catch(String)
  const waiting = [simulate({}, checkHealth), simulate({}, checkHealth)]
  await once(process, 'warning')
  await realTime.sleep(100)
  controller.abort()
  await Promise.all([blocking, ...waiting])
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/waited 5s .* simulate\(\{ signal \}/)]])
})
