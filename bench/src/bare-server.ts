/** The limit for a server in Node.js: it parses a request, and returns what was last posted to /v1/payload. */

import { createServer } from 'node:http'

let payload = 'x'.repeat(500)

const server = createServer((request, response) => {
  const parts: Buffer[] = []
  request.on('data', (part: Buffer) => parts.push(part))
  request.on('end', () => {
    const body: unknown = parts.length > 0 ? JSON.parse(Buffer.concat(parts).toString()) : null
    if (request.url === '/v1/payload') payload = (body as { payload: string }).payload
    response.writeHead(200, {
      'Content-Type': 'application/json',
      'Cache-Control': 'no-store',
      'Content-Length': payload.length,
    })
    response.end(payload, 'latin1')
  })
})
server.listen(0, '127.0.0.1', () => {
  const address = server.address()
  process.stdout.write(`http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}\n`)
})
