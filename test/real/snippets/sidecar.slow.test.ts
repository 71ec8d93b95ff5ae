import { writeSidecarSnippet } from '@fourtwelve/comparison'
import { describe, expect, test } from 'vitest'
import { saveFile } from '../../kit/folders.ts'
import { startServer } from '../../kit/real-servers.ts'
import { send } from '../../kit/requests.ts'
import { lacks } from '../../kit/skip.ts'
import {
  holdStandby,
  listStatuses,
  LOGIN,
  RED,
  releaseStandby,
  SECRET,
  SHORT_WAIT,
  startSnippetCluster,
} from './cluster.ts'

describe.skipIf(lacks('vault', 'version')).each(['agent', 'proxy'] as const)('vault %s', (kind) => {
  test.each([
    ['fail', /^200,412$/, 'required index state not present'],
    ['retry', /^200,412,200$/, '"color":"red"'],
    ['forward', /^200,200$/, '"color":"red"'],
  ] as const)(
    'with %s returns no old value, and repeats no write and no wrong password',
    async (when, statuses, text) => {
      await using cluster = await startSnippetCluster({
        replication: { ...SHORT_WAIT, allow_forwarding_via_header: when === 'forward' },
      })
      const { url } = await startServer((address) => {
        const config = `
vault { address = "${cluster.address('n1')}" }
listener "tcp" {
  address     = "${address}"
  tls_disable = true
}
${writeSidecarSnippet(kind, when).text}`
        return ['vault', kind, '-config', saveFile(`${kind}.hcl`, config)]
      })
      // The reader has a token of its own, as in a hand-over.
      const reader = (await send(cluster.address('n0'), LOGIN, { body: { password: 'pw' } })).body.auth.client_token
      await releaseStandby(cluster)
      await holdStandby(cluster, when === 'retry' ? 1 : undefined)
      await send(url, SECRET, { token: cluster.token, body: RED })
      expect((await send(url, SECRET, { token: reader })).text).toContain(text)
      expect((await listStatuses(cluster, SECRET)).join()).toMatch(statuses)

      await releaseStandby(cluster)
      await send(url, LOGIN, { body: { password: 'wrong' } })
      expect(await listStatuses(cluster, LOGIN)).toEqual([200, 400])
    },
  )
})
