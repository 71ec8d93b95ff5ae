import { simulate, startCluster } from '@fourtwelve/test-cluster/fixture'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { given, readAsNewUser } from './simulated-client.ts'

test('a failed run writes its report, and startCluster refers a counterexample to simulate', async () => {
  const folder = createFolder('fourtwelve-report-')
  const [report, options] = [join(folder, 'failure.html'), { lag: '1s', route: [], faults: [], given }]
  await expect(simulate({ ...options, report }, ({ url }) => readAsNewUser(url))).rejects.toThrow(`Report: ${report}`)
  expect(readFileSync(report, 'utf8')).toContain('the program failed: Vault returned 412')
  await expect(simulate({ ...options, report }, ({ url }) => readAsNewUser(url))).rejects.toThrow(`Report: ${report}`)
  writeFileSync(report, 'my notes')
  await expect(simulate({ ...options, report }, ({ url }) => readAsNewUser(url))).rejects.toThrow('was not written')
  expect(readFileSync(report, 'utf8')).toBe('my notes')
  await expect(startCluster(options)).rejects.toThrow('only simulate takes route, faults')
})
