/**
 * `sys/host-info`. A node is not a machine: everything that it would measure is 0 (docs/vault/system.md#server-info).
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { setAll } from './sanitized-config.ts'

export const HOST_INFO: PathSpec = {
  path: 'host-info',
  neverForward: true,
  operations: { read: { on: 'any', handle: readHost } },
}

const HOST: JsonObject = {
  ...setAll('bootTime procs uptime', 0),
  ...setAll('hostid kernelArch kernelVersion platform platformFamily platformVersion', ''),
  ...setAll('virtualizationRole virtualizationSystem', ''),
  os: 'linux',
}

const MEMORY = setAll(
  `
  active available buffers cached commitlimit committedas dirty free highfree hightotal hugepagesfree hugepagesize
  hugepagestotal inactive laundry lowfree lowtotal mapped pagetables shared slab sreclaimable sunreclaim swapcached
  swapfree swaptotal total used usedPercent vmallocchunk vmalloctotal vmallocused wired writeback writebacktmp
  `,
  0,
)

function readHost({ turn }: RequestContext): Outcome {
  const host = { ...HOST, hostname: turn.node.id }
  const data = { cpu: [], cpu_times: [], disk: [], host, memory: MEMORY, timestamp: rfc3339Nano(turn.now) }
  return { kind: 'data', data }
}
