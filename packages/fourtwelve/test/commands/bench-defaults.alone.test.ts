/** Runs `bench` with its defaults. On a busy machine, it would find its figures invalid. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { leaveToLong } from '../../../../test/kit/long-tests.ts'
import { prepare } from './run-with-defaults.ts'

leaveToLong(() => {
  test('`bench` measures its four tables', async () => {
    const folder = createFolder('fourtwelve-defaults-')
    await prepare({}, folder)('bench')
    const tables = readFileSync(join(folder, 'fourtwelve-bench/forwarding.txt'), 'utf8')
    for (const title of ['The first read', 'Capacity:', 'One request:', 'Service against batch tokens:'])
      expect(tables).toContain(title)
  })

  const GUIDE = readFileSync(new URL('../../../../docs/guides/benchmarks.md', import.meta.url), 'utf8')

  test.each([
    ['bench deploy.yaml', /^\W*new-token-forwarding /m],
    ['bench deploy.yaml --mitigation fast-retry --over network.client=1ms,10ms,50ms', /50ms/],
    ['bench deploy.yaml --lags 50ms,200ms --mitigation fast-retry --check', /^PASS /m],
    [
      'sweep deploy.yaml --set clients.deploy.mitigation=fast-retry --over clients.deploy.retry.max=0..50',
      /works from/,
    ],
  ])('`%s` works as the guide to benchmarks shows it', async (line, expected) => {
    expect(GUIDE).toContain(`npx fourtwelve ${line}\n`)
    const folder = createFolder('fourtwelve-defaults-')
    writeFileSync(join(folder, 'deploy.yaml'), /^```yaml\n([^]*?)^```/m.exec(GUIDE)[1])
    expect(await prepare({}, folder)(line)).toMatch(expected)
  })
})
