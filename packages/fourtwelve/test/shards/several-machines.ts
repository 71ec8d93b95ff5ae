/** Runs the commands of the manifests in `examples/` as processes: one for each machine, with a common folder. */

import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect } from 'vitest'
import { parse, parseAllDocuments } from 'yaml'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { dropProgress } from '../../../../test/kit/progress.ts'
import { until } from '../../../../test/kit/waiting.ts'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))
const folder = createSharedFolder('fourtwelve-machines-')
// As in a clone of the repository, but without writing into it.
symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))

/** With `fourtwelve`, as in the image. */
const PATH = `${join(ROOT, 'node_modules/.bin')}:${process.env['PATH']}`

interface Step {
  readonly script: string
  readonly env: Readonly<Record<string, string>>
}

interface Machines {
  /** The files of the parts are here. */
  readonly directory: string
  readonly parts: readonly Step[]
  readonly merge: Step
}

const example = (name: string): string => readFileSync(new URL(`../../examples/${name}.yaml`, import.meta.url), 'utf8')

/** The steps of `several-machines.kubernetes.yaml`, with another command in its ConfigMap. */
export function kubernetesMachines(command: string): Machines {
  interface Container {
    readonly command: readonly [string, string, string]
    readonly volumeMounts: readonly [{ readonly mountPath: string }]
  }
  interface Manifest {
    readonly kind: string
    readonly data: Readonly<Record<string, string>>
    readonly spec: {
      readonly completions?: number
      readonly template: { readonly spec: { readonly containers: readonly [Container] } }
    }
  }
  const manifests = parseAllDocuments(example('several-machines.kubernetes')).map(
    (document) => document.toJS() as Manifest,
  )
  const directory = mkdtempSync(join(folder, 'volume-'))
  const [config] = manifests.filter(({ kind }) => kind === 'ConfigMap')
  const [parts, merge] = manifests.filter(({ kind }) => kind === 'Job')
  if (config === undefined || parts === undefined || merge === undefined) throw new Error('a manifest is missing')
  const stepOf = ({ spec }: Manifest, env: Step['env']): Step => {
    const [{ command: words, volumeMounts }] = spec.template.spec.containers
    expect(words.slice(0, 2)).toEqual(['sh', '-c'])
    return { script: words[2].replaceAll(volumeMounts[0].mountPath, directory), env }
  }
  return {
    directory,
    parts: Array.from({ length: parts.spec.completions ?? 0 }, (_, index) =>
      stepOf(parts, { ...config.data, COMMAND: command, JOB_COMPLETION_INDEX: String(index) }),
    ),
    merge: stepOf(merge, {}),
  }
}

/** The steps of `several-machines.github.yaml`, with another input. */
export function githubMachines(command: string): Machines {
  interface Job {
    readonly strategy: { readonly matrix: { readonly part: readonly number[] } }
    readonly steps: readonly { readonly run?: string; readonly env?: Readonly<Record<string, string>> }[]
  }
  const { jobs } = parse(example('several-machines.github')) as {
    readonly jobs: Readonly<Record<'part' | 'merge', Job>>
  }
  const directory = mkdtempSync(join(folder, 'artifacts-'))
  const stepOf = ({ steps }: Job, values: Readonly<Record<string, string>>): Step => {
    const evaluate = (text: string): string =>
      text.replaceAll(/\$\{\{ (.+?) \}\}/g, (_, name: string) => {
        expect(values).toHaveProperty([name])
        return values[name] ?? ''
      })
    const [step, ...others] = steps.filter(({ run = '' }) => /^npx /m.test(run))
    expect([step, others]).toEqual([expect.anything(), []])
    return {
      script: evaluate(step?.run ?? '').replaceAll('parts/', `${directory}/`),
      env: Object.fromEntries(Object.entries(step?.env ?? {}).map(([name, value]) => [name, evaluate(value)])),
    }
  }
  const { part } = jobs.part.strategy.matrix
  return {
    directory,
    parts: part.map((place) =>
      stepOf(jobs.part, {
        'matrix.part': String(place),
        'strategy.job-total': String(part.length),
        'inputs.command': command,
      }),
    ),
    merge: stepOf(jobs.merge, {}),
  }
}

interface Ended {
  readonly code: number | null
  readonly out: string
}

/** Runs all parts, one of them twice because it is killed, and merges them. Scenarios are written to `failures`. */
export async function runMachines({ directory, parts, merge }: Machines): Promise<Ended> {
  const [first] = parts
  if (first === undefined) throw new Error('the manifest has no parts')
  await killInTheMiddle(first, directory)
  const ended = await Promise.all(parts.map(run))
  const { code, out } = await run(merge)
  // The worst result of a part is that of all.
  expect(Math.max(...ended.map((part) => part.code ?? Number.POSITIVE_INFINITY))).toBe(code)
  return { code, out: out.replaceAll(directory, 'failures') }
}

export const runOneMachine = (command: string): Promise<Ended> => run({ script: `npx fourtwelve ${command}`, env: {} })

/** Fails if the step prints an error. */
async function run(step: Step): Promise<Ended> {
  const child = start(step)
  let [out, err] = ['', '']
  child.stdout.on('data', (part: Buffer) => (out += part.toString('utf8')))
  child.stderr.on('data', (part: Buffer) => (err += part.toString('utf8')))
  const code = await new Promise<number | null>((resolve) => child.once('close', resolve))
  expect(dropProgress(err)).toMatch(/^((running|fuzzing) .+\n)?$/)
  return { code, out }
}

/** In a process group of its own. */
const start = ({ script, env }: Step): ChildProcessWithoutNullStreams =>
  spawn('sh', ['-c', script], { cwd: folder, env: { ...process.env, PATH, NO_COLOR: '1', ...env }, detached: true })

/** Kills a step, whose directory is empty, when it has saved its first results. */
async function killInTheMiddle(step: Step, directory: string): Promise<void> {
  const saved = (): string | undefined => readdirSync(directory).find((name) => name.endsWith('.json'))
  for (;;) {
    const child = start(step)
    const closed = new Promise((resolve) => child.once('close', resolve))
    await until(() => saved() !== undefined || child.exitCode !== null, { interval: 5 })
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL')
    await closed
    const file = join(directory, saved() ?? 'no result was saved')
    if (readFileSync(file, 'utf8').includes('"finished":false')) return
    // It was faster than the signal.
    rmSync(file)
  }
}
