/** Opens an address in the user's browser. */

import { spawn } from 'node:child_process'
import type { Io } from '../../terminal/io.ts'

type Opener = readonly [program: string, ...words: string[]]

/** Chooses the program that opens a URL. It is never a shell, which would cut the URL at `&`. */
export function chooseOpener(platform: NodeJS.Platform, env: Io['env']): Opener | null {
  if (platform === 'darwin') return ['open']
  if (platform === 'win32') return ['rundll32', 'url.dll,FileProtocolHandler']
  return env['DISPLAY'] || env['WAYLAND_DISPLAY'] ? ['xdg-open'] : null
}

/** Failures are ignored, because the user can still open the printed URL. */
export function openBrowser(address: string, { env }: Io): void {
  const opener = chooseOpener(process.platform, env)
  if (opener === null) return
  const [program, ...words] = opener
  const child = spawn(program, [...words, address], { env, detached: true, stdio: 'ignore' })
  child.on('error', () => undefined)
  child.unref()
}
