/** fourtwelve as its users get it, packed and installed: this clone, or an earlier release. */

import { newFolder } from '@fourtwelve/benchmark/servers/processes'
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { showProgress } from '../result.ts'

export interface Version {
  /** A name such as `fourtwelve 1.1.0`. */
  readonly name: string
  /** The directory of the project in which this version is installed. */
  readonly project: string
  /** The path of the package's tarball. */
  readonly file: string
  readonly bin: string
  /**
   * The environment has only PATH, HOME and TMPDIR, because a variable such as NODE_EXTRA_CA_CERTS slows every start.
   */
  readonly env: NodeJS.ProcessEnv
  /** Removes the files that were added to the project since the installation, so that the next start has no cache. */
  forgetCaches(): void
}

export const ROOT: string = fileURLToPath(new URL('../../..', import.meta.url))

export const runIn = (
  cwd: string,
  file: string,
  words: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): string =>
  execFileSync(file, words, { cwd, env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], maxBuffer: 2 ** 26 })

/** Runs Node.js in the project. Returns the milliseconds until it has ended, and throws if it fails. */
export function timeNode({ project, env }: Version, words: readonly string[]): number {
  const began = performance.now()
  runIn(project, process.execPath, words, env)
  return performance.now() - began
}

function install(release: string): Version {
  const project = newFolder()
  const file = join(project, runIn(project, 'npm', ['pack', '--silent', release]).trim())
  runIn(project, 'npm', ['init', '--yes'])
  runIn(project, 'npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', file])
  const home = join(project, 'home')
  mkdirSync(home)
  const listFiles = (): readonly string[] => readdirSync(project, { recursive: true, encoding: 'utf8' })
  const installed = new Set(listFiles())
  const { version } = JSON.parse(readFileSync(join(release, 'package.json'), 'utf8')) as { version: string }
  return {
    name: `fourtwelve ${version}`,
    project,
    file,
    bin: realpathSync(join(project, 'node_modules/.bin/fourtwelve')),
    env: { PATH: process.env['PATH'], HOME: home, TMPDIR: home },
    forgetCaches() {
      for (const name of listFiles())
        if (!installed.has(name)) rmSync(join(project, name), { recursive: true, force: true })
    },
  }
}

export function installOwn(): Version {
  showProgress('packing and installing this clone')
  runIn(ROOT, 'npm', ['run', 'release'])
  return install(join(ROOT, 'release'))
}

function findCommit(revision: string): string {
  try {
    return runIn(ROOT, 'git', ['rev-parse', '--short=8', '--verify', '--end-of-options', `${revision}^{commit}`]).trim()
  } catch (cause) {
    throw new Error(`"${revision}" is not a commit of this clone: check it, or run git fetch --unshallow`, { cause })
  }
}

/** It uses only that commit's `npm run release`, so its layout does not matter. The result stays in `tmp/`. */
export function installEarlier(revision: string): Version {
  const commit = findCommit(revision)
  const kept = join(ROOT, 'tmp', `package-${commit}`)
  if (!existsSync(kept)) {
    showProgress(`building ${commit}`)
    const source = newFolder()
    runIn(ROOT, 'git', ['archive', '--output', join(source, 'source.tar'), commit])
    runIn(source, 'tar', ['-xf', 'source.tar'])
    runIn(source, 'npm', ['ci', '--no-audit', '--no-fund', '--ignore-scripts'])
    runIn(source, 'npm', ['run', 'release'])
    // A copy that is interrupted must not look complete.
    cpSync(join(source, 'release'), `${kept}.part`, { recursive: true })
    renameSync(`${kept}.part`, kept)
  }
  showProgress(`installing ${commit}`)
  const version = install(kept)
  return { ...version, name: `${version.name} (${commit})` }
}
