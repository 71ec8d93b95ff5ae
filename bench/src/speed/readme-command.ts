/** Runs the README's `bench` command on the installed package, so that the README's table is what a reader gets. */

import type { Forwarding } from '@fourtwelve/benchmark'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { showProgress } from '../result.ts'
import { runIn, type Version } from './versions.ts'

export const README_COMMAND = 'bench --only first-read --lags 100ms'

export function runReadmeCommand({ project, bin, env }: Version): { result: Forwarding; text: string } {
  showProgress(`fourtwelve ${README_COMMAND}`)
  const text = runIn(project, process.execPath, [bin, ...README_COMMAND.split(' ')], env)
  return { result: JSON.parse(readFileSync(join(project, 'fourtwelve-bench/forwarding.json'), 'utf8')), text }
}
