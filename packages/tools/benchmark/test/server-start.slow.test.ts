/** A launcher must not take the response of another process on its port for that of its own server. */

import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { PATIENCE, startRealCluster } from '../dist/servers/raft-cluster.js'

const USUAL_PATIENCE = { ...PATIENCE }
afterAll(() => void Object.assign(PATIENCE, USUAL_PATIENCE))

test('a Raft cluster sends no request to another process that has taken its port', async () => {
  const program = join(createFolder('fourtwelve-stranger-'), 'vault')
  const script = `#!/usr/bin/env node
    const { appendFileSync, readFileSync } = require('node:fs')
    const { address } = JSON.parse(readFileSync('server.json', 'utf8')).listener.tcp
    require('node:http').createServer((request, response) => {
      appendFileSync(__filename + '.requests', request.url)
      response.end('{}')
    }).listen(address.split(':')[1], '127.0.0.1')`
  writeFileSync(program, script, { mode: 0o755 })
  PATIENCE.startMsMax = 2000

  await expect(startRealCluster(program, { standbys: 0 })).rejects.toThrow('has not opened its port')
  expect(existsSync(`${program}.requests`)).toBe(false)
})

test('a Raft cluster stops waiting for a server that has ended', async () => {
  const program = join(createFolder('fourtwelve-ended-'), 'vault')
  writeFileSync(program, '#!/bin/sh\nexit 1\n', { mode: 0o755 })
  PATIENCE.startMsMax = Infinity

  await expect(startRealCluster(program, { standbys: 0 })).rejects.toThrow('has ended during its start')
})
