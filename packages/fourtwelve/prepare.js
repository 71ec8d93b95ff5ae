/** Builds and bundles. npm runs this after `npm install` in a clone, and before it packs one or installs it from git. */

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'

// `npx fourtwelve` in a clone links the clone into npm's cache, which runs this again: with npm 10, for every command.
const isPrepared =
  process.env['npm_command'] === 'exec' && existsSync(new URL('../../release/package.json', import.meta.url))

// npm leaves out the native parts of Vite and Rolldown on any other version, and the build would fail for their lack.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
const canBuild = major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)

if (!isPrepared && !canBuild) {
  console.error(`fourtwelve: Node.js ${process.versions.node} is too old for the build: use 20.19+, 22.12+, 24 or 26`)
  process.exitCode = 1
} else if (!isPrepared)
  process.exitCode = spawnSync('npm run --silent release', { shell: true, stdio: 'inherit' }).status ?? 1
