/** `--shard` and `--save`: one part of the work, for one of several machines. `fourtwelve merge` joins the results. */

import type { Shard } from '@fourtwelve/report'
import { InvalidArgumentError, Option } from 'commander'
import type { Io } from '../terminal/io.ts'

export const WHOLE: Shard = { place: 1, of: 1 }

/** Kubernetes sets this variable in each pod of an indexed job, and counts from 0. */
const KUBERNETES_INDEX = 'JOB_COMPLETION_INDEX'

export const shardOption = (env: Io['env']): Option =>
  new Option(
    '--shard <i/n>',
    `split the work between n machines, and run only part i; if you omit i, as in /4, it comes from ${KUBERNETES_INDEX}`,
  ).argParser((text) => readShard(text, env))

export const saveOption = (): Option =>
  new Option('--save <file>', 'save progress and results to this JSON file; if it exists, resume from it')

function readShard(text: string, env: Io['env']): Shard {
  const [, given = '', of = ''] = /^(\d*)\/(\d+)$/.exec(text) ?? []
  const index = env[KUBERNETES_INDEX] ?? ''
  if (of !== '' && given === '' && !/^\d+$/.test(index))
    throw new InvalidArgumentError(`${KUBERNETES_INDEX} is not set: name the part, such as 1/${of}.`)
  const shard = { place: given === '' ? Number(index) + 1 : Number(given), of: Number(of) }
  if (shard.place >= 1 && shard.place <= shard.of) return shard
  throw new InvalidArgumentError(
    `Use i/n, from 1/n to n/n${given === '' && of !== '' ? `, not ${shard.place}/${of}` : ''}.`,
  )
}
