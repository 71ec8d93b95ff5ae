/** Asks the operating system when a process started. */

import { spawnSync } from 'node:child_process'

const QUERY_MS_MAX = 10_000

/**
 * Returns the time at which a process started, in milliseconds since 1970. Returns null if `ps` (PowerShell on Windows)
 * does not report it, for example because the process has ended.
 */
export function findStartTime(pid: number): number | null {
  const [program, ...words] = process.platform === 'win32' ? queryWithPowerShell(pid) : queryWithPs(pid)
  const { status, stdout } = spawnSync(program, words, {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C', TZ: 'UTC' },
    timeout: QUERY_MS_MAX,
    windowsHide: true,
  })
  const time = status === 0 && /\d:\d\d:\d\d/.test(stdout) ? Date.parse(`${stdout.trim()} UTC`) : Number.NaN
  return Number.isNaN(time) ? null : time
}

type Query = readonly [program: string, ...words: string[]]

const queryWithPs = (pid: number): Query => ['ps', '-o', 'lstart=', '-p', String(pid)]

/**
 * Returns the PowerShell command that prints when a process started. It uses CIM, because `Get-Process` does not report
 * the start time of another user's process.
 */
const queryWithPowerShell = (pid: number): Query => [
  'powershell.exe',
  '-NoProfile',
  '-NonInteractive',
  '-Command',
  `(Get-CimInstance Win32_Process -Filter 'ProcessId=${pid}').CreationDate.ToUniversalTime().ToString('u').TrimEnd('Z')`,
]
