/** Builds and bundles. npm runs this after `npm install` in a clone, and before it packs one or installs it from git. */

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'

// `npx fourtwelve` in a clone links the clone into npm's cache, which runs this again: with npm 10, for every command.
const isPrepared =
  process.env['npm_command'] === 'exec' && existsSync(new URL('../../release/package.json', import.meta.url))

if (!isPrepared) process.exitCode = spawnSync('npm run --silent release', { shell: true, stdio: 'inherit' }).status ?? 1
