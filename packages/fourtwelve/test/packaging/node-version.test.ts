import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { BIN } from '../start-process.ts'

test.each([
  ['18.20.8', 4],
  ['20.18.3', 4],
  ['21.7.3', 4],
  ['22.1.0', 4],
  ['22.2.0', 0],
])('Node.js %s exits with %i', (version, code) => {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${version}' })`
  const { status, stderr } = spawnSync(process.execPath, ['--import', pretend, BIN, '--version'], { encoding: 'utf8' })
  const line = `fourtwelve: Node.js ${version} is too old: use 20.19+, 22.2+, 24 or 26\n`
  expect([status, stderr]).toEqual([code, code === 0 ? '' : line])
})
