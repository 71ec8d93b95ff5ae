/** The lines for the active node, in front of real servers that speak TLS. */

import { SNIPPETS } from '@fourtwelve/comparison'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { saveFile } from '../../kit/folders.ts'
import { BAO, freePort, startRealCluster, VAULT } from '../../kit/real-servers.ts'
import { eventually } from '../../kit/waiting.ts'
import { lacks } from '../../kit/skip.ts'
import { followComment, startHaproxy, type Setup } from './haproxy.ts'

const SETUPS: readonly Setup[] = [
  { mode: 'http', tls: 'none' },
  { mode: 'http', tls: 'again' },
  { mode: 'tcp', tls: 'again' },
  { mode: 'tcp', tls: 'passthrough' },
]

for (const [binary, snippets] of [
  [VAULT, [SNIPPETS.activeOnly, SNIPPETS.activeOnlyPassthrough]],
  [BAO, [SNIPPETS.baoActiveOnly, SNIPPETS.baoActiveOnlyPassthrough]],
] as const)
  test.skipIf(lacks(binary, 'version') || lacks('haproxy', '-v') || lacks('openssl', 'version'))(
    `HAProxy finds the active node of ${binary}, however it handles TLS`,
    async () => {
      const [cert, key] = [saveFile('cert.pem', ''), saveFile('key.pem', '')]
      const words = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=vault.test'.split(' ')
      const names = ['-addext', 'subjectAltName=IP:127.0.0.1']
      execFileSync('openssl', [...words, ...names, '-keyout', key, '-out', cert], { stdio: 'ignore' })
      const ports: number[] = []
      while (ports.length < 4) ports.push(await freePort())
      const hcl = (node: number) => `listener "tcp" {
address = "127.0.0.1:${ports[node]}"
cluster_address = "127.0.0.1:${ports[node + 2]}"
tls_cert_file = "${cert}"
tls_key_file = "${key}"
}`
      await using cluster = await startRealCluster(binary, { standbys: 1, hcl, waitsForVoters: false })
      const secure = ports.slice(0, 2).map((port) => `https://127.0.0.1:${port}`)
      for (const setup of SETUPS)
        for (const lines of snippets) {
          const nodes = setup.tls === 'none' ? cluster.addresses : secure
          const { read, listDown } = await startHaproxy(
            nodes,
            readFileSync(cert, 'utf8'),
            setup,
            followComment(lines, setup),
          )
          await eventually(() => expect(listDown()).toEqual(['n1']))
          for (const _ of nodes) expect(JSON.parse((await read('sys/leader')).text)).toMatchObject({ is_self: true })
        }
    },
  )
