import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { startHealthChecks } from '../dist/health-checks.js'

test('a check that fails late does not overwrite the result of a newer one', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const node = { node: 'n0', address: `http://127.0.0.1:${server.address().port}` }
  const checks = startHealthChecks([node], '/', () => 0)
  onTestFinished(() => {
    checks.stop()
    server.close().closeAllConnections()
  })
  const [, held] = await once(server, 'request')
  server.on('request', (_, response) => response.end())
  await checks.refresh(node)
  held.writeHead(503).end()
  await checks.first
  expect(checks.healthy()).toEqual([node])
})
