import { SNIPPETS } from '@fourtwelve/comparison'
import { beforeAll, describe, expect, test } from 'vitest'
import { build, HVAC, whyNot } from '../clients/clients.ts'
import { startTool } from '../../kit/programs.ts'
import { shouldSkip } from '../../kit/skip.ts'
import { checkClient, expectOwnRetry, pointAtStandby, useTlsCluster } from './client-checks.ts'
import { holdStandby, releaseStandby, SHORT_WAIT, startSnippetCluster } from './cluster.ts'

// The lines run in a scope that has only `client`, so that a missing import fails.
const writeProgram = (lines: string) => `
import hvac, json, sys, time
def wait(seconds):
    print("wait", seconds, file=sys.stderr, flush=True)
    input()
time.sleep = wait
client = hvac.Client()
exec(${JSON.stringify(lines)}, {"client": client})
for path, body in zip(sys.argv[1::2], sys.argv[2::2]):
    print(client.write_data(path, data=json.loads(body)) if body else client.read(path))
`

describe.skipIf(shouldSkip(await whyNot(HVAC)))('hvac', () => {
  beforeAll(() => build(HVAC))
  const getCluster = useTlsCluster()

  describe.each([
    ['none', ''],
    ['hvac-retry', SNIPPETS.hvacRetry.text],
    ['hvac-retry-5', SNIPPETS.hvacRetry5.text],
    ['hvac-read-your-writes', SNIPPETS.hvacReadYourWrites.text],
  ] as const)('%s', (preset, lines) => checkClient(getCluster, preset, () => [HVAC.run[0], '-c', writeProgram(lines)]))

  test.each([
    ['hvac-retry', '{ max: 5 }', 'total=5', SNIPPETS.hvacRetry],
    ['hvac-retry', '{ max: 6, max_wait: 500ms }', 'total=6, backoff_max=0.5', SNIPPETS.hvacRetry],
    ['hvac-retry-5', '{ max: 10 }', 'total=10', SNIPPETS.hvacRetry5],
    ['hvac-read-your-writes', '{ max: 9, max_wait: 5s }', 'total=9, backoff_max=5', SNIPPETS.hvacReadYourWrites],
  ] as const)('%s with the retry %s waits as urllib3 does with %s', (preset, retry, settings, { text }) => {
    const change = `for adapter in client.session.adapters.values(): adapter.max_retries = adapter.max_retries.new(${settings})`
    return expectOwnRetry(preset, retry, [HVAC.run[0], '-c', writeProgram(`${text}\n${change}`)])
  })

  test('keeps the newest index when a thread is late, and gives it to no other client', async () => {
    const program = `
import hvac, threading
first = client = hvac.Client()
indexes, arrived, overtaken = [], threading.Event(), threading.Event()
def delay_first(response, **_):
    indexes.append(response.headers["X-Vault-Index"])
    if len(indexes) == 1:
        arrived.set()
        overtaken.wait()
client.session.hooks["response"].append(delay_first)
${SNIPPETS.hvacReadYourWrites.text}
second = client = hvac.Client()
${SNIPPETS.hvacReadYourWrites.text}
write = lambda: first.secrets.kv.v2.create_or_update_secret("app", {"a": "b"})
late = threading.Thread(target=write)
late.start(); arrived.wait(); write(); overtaken.set(); late.join()
print(indexes.index(first.session.headers["X-Vault-Index"]), second.session.headers["X-Vault-Index"])
`
    const { out, errors } = await startTool([HVAC.run[0], '-c', program], pointAtStandby(getCluster())).ended
    expect(out, errors).toBe('1 None\n')
  })

  test.each([
    ['vault', SNIPPETS.hvacReadYourWrites, { config: { replication: SHORT_WAIT } }],
    ['openbao', SNIPPETS.baoHvacForward, {}],
  ] as const)("on %s, reads both another process's write and its own", async (dialect, own, options) => {
    await using cluster = await startSnippetCluster({ dialect, ...options })
    async function runOnStandby(...steps: readonly string[]) {
      const program = `
import hvac
client = hvac.Client()
${own.text}
${SNIPPETS.hvacPassIndex.text}
write = lambda color: client.write_data("secret/data/app", data={"data": {"color": color}})
read = lambda: print(client.read("secret/data/app")["data"]["data"]["color"])
${steps.join('\n')}
`
      const { out, errors } = await startTool([HVAC.run[0], '-c', program], pointAtStandby(cluster)).ended
      expect(errors).toBe('')
      return out.trim()
    }
    await holdStandby(cluster, 1)
    const require = `require_index("${await runOnStandby('write("red")', 'print(get_index())')}")`
    expect(await runOnStandby('try: require_index("")', 'except ValueError: print("refused")')).toBe('refused')
    expect(await runOnStandby('read()')).toBe('blue')
    expect(await runOnStandby(require, 'read()')).toBe('red')
    for (const [color, steps] of [
      ['green', [require, 'write("green")']],
      ['pink', ['write("pink")', require]],
    ] as const) {
      await releaseStandby(cluster)
      await holdStandby(cluster, 1)
      expect(await runOnStandby(...steps, 'read()')).toBe(color)
    }
  })
})
