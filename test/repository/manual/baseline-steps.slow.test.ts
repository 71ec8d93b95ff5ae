/** Runs the guide's step for `--baseline` in a shallow checkout, as GitHub Actions makes it. */

import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { createFolder } from '../../kit/folders.ts'
import { lacks } from '../../kit/skip.ts'

const GUIDE = readFileSync(new URL('../../../docs/guides/benchmarks.md', import.meta.url), 'utf8')
const [SCENARIO, WORKFLOW] = [...GUIDE.matchAll(/^```yaml\n([^]*?)^```/gm)].map(([, block]) => block)
const PROGRAMS = fileURLToPath(new URL('../../../node_modules/.bin', import.meta.url))

const writeScenario = (preset: string): string =>
  SCENARIO.replace('routing: random', `$&\n    mitigation: ${preset}`).replace(/^expect:[^]*/m, '')

test.skipIf(lacks('git', '--version')).each([
  ['adds the first scenario', null, 0, /^PASS (?![^]*baseline)/m],
  ['makes the job slower', 'fast-retry', 3, /^FAIL +Worse than the baseline/m],
])('a pull request that %s', (_, earlier, code, log) => {
  const folder = createFolder('fourtwelve-workflow-')
  const env = {
    ...process.env,
    PATH: `${PROGRAMS}${delimiter}${process.env['PATH']}`,
    GITHUB_BASE_REF: 'main',
    GITHUB_STEP_SUMMARY: join(folder, 'summary.md'),
    RUNNER_TEMP: folder,
  }
  const runShell = (script: string) => spawnSync('bash', ['-e', '-c', script], { cwd: folder, env, encoding: 'utf8' })
  writeFileSync(join(folder, 'earlier.yaml'), earlier === null ? 'services: {}' : writeScenario(earlier))
  writeFileSync(join(folder, 'new.yaml'), writeScenario('go'))
  const commit = 'git add . && git -c user.name=test -c user.email=test@example.com commit -qm change'
  const prepared = runShell(`git init -qb main origin && cd origin
    cp ../earlier.yaml ${earlier === null ? 'compose' : 'deploy'}.yaml && ${commit}
    git checkout -qb change && cp ../new.yaml deploy.yaml && ${commit}
    git clone -q --depth 1 --branch change "file://$PWD" ../checkout`)
  expect(prepared.status, prepared.stderr).toBe(0)
  const { run, shell } = parse(WORKFLOW).steps.at(-1)
  // GitHub Actions sets pipefail only for a step that names its shell.
  const { status, stderr } = runShell(`${shell === 'bash' ? 'set -o pipefail' : ''}\ncd checkout\n${run}`)
  expect([status, stderr]).toEqual([code, expect.stringMatching(log)])
  expect(readFileSync(env.GITHUB_STEP_SUMMARY, 'utf8')).toContain('### deploy')
})
