/**
 * Builds what the selected tests need, before they run and before each rerun in watch mode. Tests import `dist`, as
 * worker threads do. The pages are built when a test first reads one.
 */

import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { compile } from '../../../packages/fourtwelve/clone/compile.js'
import { isBundled, readSources, ROOT } from '../../../packages/fourtwelve/clone/sources.js'
import { updateScenarios } from '../../../packages/fourtwelve/clone/update-scenarios.js'
import { includesCommandStart } from './dependencies.ts'
import { findKind } from './kinds.ts'

declare module 'vitest' {
  export interface ProvidedContext {
    /** Whether the folder `release` is made of the current sources. */
    isBundled: boolean
    /** Why the last build of watch mode has failed, or null. */
    buildError: string | null
    /** All test files of a run share this folder. */
    runFolder: string
    downloadEnvironment: NodeJS.ProcessEnv
  }
}

/** Slow tests start the command from the bundle, as users do. Other tests use the bundle only if it is up to date. */
const needBundle = (tests: readonly string[]): boolean =>
  includesCommandStart(tests.filter((test) => !['quick', 'heavy'].includes(findKind(test))))

async function build(project: TestProject, tests: readonly string[]): Promise<void> {
  const sources = readSources(ROOT)
  await compile(ROOT, sources)
  if (!isBundled(ROOT, sources) && needBundle(tests))
    execFileSync(process.execPath, [join(ROOT, 'packages/fourtwelve/clone/release.js')], { stdio: 'inherit' })
  if (isBundled(ROOT, sources)) updateScenarios()
  project.provide('isBundled', isBundled(ROOT, sources))
}

/** With NODE_EXTRA_CA_CERTS, every start of Node.js reads all certificates, which triples its CPU time. */
function hideCertificates(project: TestProject): void {
  project.provide('downloadEnvironment', { NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] })
  delete process.env['NODE_EXTRA_CA_CERTS']
}

export async function setup(project: TestProject): Promise<() => void> {
  hideCertificates(project)
  await build(project, project.vitest.state.getPaths())
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-runs-'))
  const provideRunFolder = (): void => project.provide('runFolder', mkdtempSync(join(folder, 'run-')))
  provideRunFolder()
  project.onTestsRerun(async (tests) => {
    provideRunFolder()
    const files = tests.map(({ moduleId }) => moduleId)
    // A rejection here would end watch mode, so the tests fail with the error instead.
    const error = await build(project, files).then(() => null, String)
    project.provide('buildError', error)
  })
  return () => rmSync(folder, { recursive: true })
}
