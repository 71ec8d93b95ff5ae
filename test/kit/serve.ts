/** Starts `fourtwelve serve` as a process, and reads the line that it prints when it is ready. */

import type { Ready } from '../../packages/fourtwelve/src/cluster/ready-file.ts'
import { BIN } from '../../packages/fourtwelve/test/start-process.ts'
import { launchForTest, type Environment, type Program } from './programs.ts'

export type { Ready }

const WITHOUT_PORT = [process.execPath, BIN, 'serve', '--json']
/** This command serves a cluster on free ports. */
export const SERVE: readonly string[] = [...WITHOUT_PORT, '--port', '0']

/** Resolves when every port of the cluster accepts requests. Rejects with the program's errors if it exits before. */
export async function waitUntilReady({ child, printed, ended }: Program): Promise<Ready> {
  await new Promise<void>((resolve, reject) => {
    const checkLine = (): void => {
      if (printed.out.includes('\n')) resolve()
    }
    checkLine()
    child.stdout?.on('data', checkLine)
    ended.then(({ code, errors }) => reject(new Error(`serve exited with ${code}: ${errors}`)), reject)
  })
  return JSON.parse(printed.out.slice(0, printed.out.indexOf('\n'))) as Ready
}

/** Starts a cluster for the current test, and resolves when the cluster is ready. */
export async function serve(
  { env = {} }: { readonly env?: Environment },
  ...flags: readonly string[]
): Promise<Program & { readonly ready: Ready }> {
  const command = flags.includes('--port') ? WITHOUT_PORT : SERVE
  const program = launchForTest([...command, ...flags], { env: { ...process.env, ...env } })
  return { ...program, ready: await waitUntilReady(program) }
}
