/** Runs a command as a user does, without the flags that shorten it in other tests. */

import { fileURLToPath } from 'node:url'
import { expect } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { launchForTest, type Environment } from '../../../../test/kit/programs.ts'

const COMMAND = fileURLToPath(new URL('../../launch.js', import.meta.url))

/** Returns a function that runs the command in a new folder, checks its exit code, and returns the output. */
export function prepare(
  variables: Environment = {},
  cwd = createFolder('fourtwelve-defaults-'),
): (line: string, expectedCode?: number) => Promise<string> {
  const env = { PATH: process.env['PATH'], HOME: cwd, ...variables }
  return async (line, expectedCode = 0) => {
    const { code, out, errors } = await launchForTest([process.execPath, COMMAND, ...line.split(' ')], { cwd, env })
      .ended
    expect(code, `${line}\n${errors}${out}`).toBe(expectedCode)
    return out
  }
}
