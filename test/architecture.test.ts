/** Conventions and layers (docs/architecture.md), checked on the source itself. */

import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'

const ROOT = new URL('..', import.meta.url).pathname
const PACKAGES = join(ROOT, 'packages')

/** Lower packages know nothing of higher ones. */
const LAYERS: Readonly<Record<string, readonly string[]>> = {
  protocol: [],
  raft: ['protocol'],
  'vault-formats': ['protocol'],
  'vault-sdk': ['protocol', 'vault-formats'],
  'vault-plugins': ['protocol', 'vault-formats', 'vault-sdk'],
  'vault-node': ['protocol', 'raft', 'vault-formats', 'vault-sdk'],
  cluster: ['protocol'],
  client: ['protocol'],
  checker: ['protocol'],
  live: ['protocol', 'vault-node', 'vault-plugins', 'cluster'],
  http: ['protocol', 'cluster', 'client'],
  simulation: ['protocol', 'vault-node', 'vault-plugins', 'cluster'],
  scenario: ['protocol', 'cluster', 'client', 'checker'],
  runner: ['protocol', 'simulation', 'scenario'],
  fuzzer: ['protocol', 'cluster', 'client', 'checker', 'scenario'],
  comparison: ['protocol', 'cluster', 'client', 'scenario', 'runner'],
  page: ['protocol', 'cluster', 'client', 'scenario', 'runner', 'comparison', 'report'],
  report: ['protocol', 'cluster', 'client', 'checker', 'scenario', 'fuzzer', 'comparison'],
  mutants: ['protocol', 'vault-node', 'scenario', 'fuzzer', 'report'],
  explain: ['protocol'],
  files: ['cluster', 'protocol', 'scenario', 'vault-formats'],
  probe: ['cluster', 'comparison', 'files', 'protocol', 'report', 'scenario'],
  history: ['checker', 'cluster', 'files', 'protocol', 'report', 'scenario'],
  server: ['cluster', 'files', 'http', 'live', 'page', 'protocol', 'report', 'runner', 'scenario', 'simulation'],
  grader: ['client', 'cluster', 'comparison', 'files', 'http', 'protocol', 'report', 'server'],
  importer: ['client', 'comparison', 'files', 'probe', 'protocol', 'report', 'runner', 'scenario'],
  against: [
    'cluster',
    'comparison',
    'files',
    'probe',
    'protocol',
    'report',
    'runner',
    'scenario',
    'simulation',
    'vault-formats',
    'vault-node',
  ],
  fourtwelve: [
    'against',
    'grader',
    'importer',
    'explain',
    'files',
    'probe',
    'history',
    'server',
    'protocol',
    'vault-node',
    'cluster',
    'client',
    'checker',
    'live',
    'http',
    'simulation',
    'scenario',
    'fuzzer',
    'comparison',
    'report',
    'mutants',
    'runner',
    'page',
  ],
}
const IMPURE = new Set([
  'against',
  'grader',
  'page',
  'live',
  'http',
  'mutants',
  'files',
  'probe',
  'importer',
  'history',
  'server',
  'fourtwelve',
])
const FILE_LINES_MAX = 300
/** The formatter wraps code; this is for comments. */
const LINE_LENGTH_MAX = 120
const BANNED_NAMES = /^(utils?|helpers?|manager|common|types|misc)\b/

interface Source {
  readonly package: string
  readonly path: string
  readonly text: string
}

function filesUnder(folder: string): string[] {
  return readdirSync(folder).flatMap((name) => {
    const path = join(folder, name)
    return statSync(path).isDirectory() ? filesUnder(path) : [path]
  })
}

const names = readdirSync(PACKAGES)
const sources: readonly Source[] = names.flatMap((name) =>
  filesUnder(join(PACKAGES, name, 'src')).map((path) => ({ package: name, path, text: readFileSync(path, 'utf8') })),
)
const short = ({ path }: Source): string => path.slice(ROOT.length)

const importsOf = ({ text }: Source): readonly string[] =>
  [...text.matchAll(/^(?:import|export)\b[^'"]*?from\s+'([^']+)'/gms), ...text.matchAll(/^import\s+'([^']+)'/gm)].map(
    (found) => found[1] ?? '',
  )

/** The files that a source imports from its own package. */
const localImports = (source: Source): readonly string[] =>
  importsOf(source)
    .filter((from) => from.startsWith('.'))
    .map((from) => resolve(dirname(source.path), from))

/** The first cycle found, as a path from a file or its `unit` to itself; empty when there is none. */
function importCycle(files: readonly Source[], unit = (path: string) => path): readonly string[] {
  const imported = new Map<string, string[]>()
  for (const source of files) {
    const from = unit(source.path)
    const others = localImports(source)
      .map(unit)
      .filter((to) => to !== from)
    imported.set(from, [...(imported.get(from) ?? []), ...others])
  }
  const finished = new Set<string>()
  const follow = (path: string, trail: readonly string[]): readonly string[] => {
    if (trail.includes(path)) return [...trail.slice(trail.indexOf(path)), path].map((file) => file.slice(ROOT.length))
    if (finished.has(path)) return []
    for (const next of imported.get(path) ?? []) {
      const cycle = follow(next, [...trail, path])
      if (cycle.length > 0) return cycle
    }
    finished.add(path)
    return []
  }
  return files.map(({ path }) => follow(unit(path), [])).find((cycle) => cycle.length > 0) ?? []
}

test('every package has its place in the layers', () => {
  expect(Object.keys(LAYERS).sort()).toEqual([...names].sort())
})

describe.each(names)('package %s', (name) => {
  const own = sources.filter((source) => source.package === name)
  const allowed = LAYERS[name] ?? []

  test('imports nothing above its layer', () => {
    const wrong = own.flatMap((source) =>
      importsOf(source)
        .filter((from) => from.startsWith('@fourtwelve/') && !allowed.includes(from.split('/')[1] ?? ''))
        .map((from) => `${short(source)} imports ${from}`),
    )
    expect(wrong).toEqual([])
  })

  test('has no import cycle between its files; imports of types count', () => {
    expect(importCycle(own)).toEqual([])
  })

  test('has no import cycle between its folders; `src` and each nested folder count as one each', () => {
    // The entry point exports from every folder, and no folder imports it.
    const inner = own.filter(({ path }) => !path.endsWith('/src/index.ts'))
    expect(importCycle(inner, dirname)).toEqual([])
  })

  if (IMPURE.has(name)) return
  test('is pure: no node: import, no clock, no chance, nothing asynchronous', () => {
    const wrong = own
      .filter(({ path }) => !path.endsWith('.d.ts'))
      .flatMap((source) => {
        const code = source.text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/\/\/.*$/gm, '')
        const found = [
          /'node:/,
          // A comparison waits for the runs that its caller performs, in threads or in a browser.
          ...(name === 'comparison' ? [] : [/\basync\b/, /(?<!-)\bawait\b(?!-state)/, /\bPromise\b/]),
          /\bMath\.random\b/,
          // Engines differ in their last bits: packages/cluster/src/math/exact-math.ts has what is needed.
          /\bMath\.(a?(cos|sin|tan)h?|atan2|cbrt|exp|expm1|hypot|log|log10|log1p|log2|pow)\b/,
          /\bsetTimeout\b/,
          /\bconsole\./,
        ].filter((banned) => banned.test(code))
        const date = /\bnew Date\b|\bDate\./.test(code) && !source.path.endsWith('/go/text.ts') ? ['Date'] : []
        return [...found, ...date].map((banned) => `${short(source)} has ${String(banned)}`)
      })
    expect(wrong).toEqual([])
  })
})

test('a folder of the node imports only those before it', () => {
  const order = `storage namespaces mounts records policy messages state audit response backend tokens leases wrapping
    auth peers replication identity cubbyhole sys router request .`.split(/\s+/)
  const rank = (path: string) =>
    order.indexOf(dirname(relative(join(PACKAGES, 'vault-node/src'), path)).split('/')[0] ?? '')
  const wrong = sources
    .filter((source) => source.package === 'vault-node')
    .filter((source) => rank(source.path) < 0 || localImports(source).some((to) => rank(to) > rank(source.path)))
  expect(wrong.map(short)).toEqual([])
})

test('no source reaches into another package by a relative path', () => {
  const leaves = (source: Source) =>
    localImports(source).some((to) => !to.startsWith(join(PACKAGES, source.package, '/')))
  expect(sources.filter(leaves).map(short)).toEqual([])
})

test('every file opens with a comment that says what it owns', () => {
  expect(sources.filter(({ text }) => !/^(\/\*\*|\/\/|#!)/.test(text)).map(short)).toEqual([])
})

test('no file says by its name that it holds anything and everything', () => {
  expect(sources.filter(({ path }) => BANNED_NAMES.test(basename(path))).map(short)).toEqual([])
})

test(`no file is longer than ${FILE_LINES_MAX} lines`, () => {
  expect(sources.filter(({ text }) => text.split('\n').length > FILE_LINES_MAX).map(short)).toEqual([])
})

test('no export of everything, nothing left to fix', () => {
  const banned = [/^export \*/m, /\b(FIXME|TODO|XXX)\b/]
  expect(
    sources.flatMap((source) =>
      banned.filter((pattern) => pattern.test(source.text)).map((pattern) => `${short(source)}: ${String(pattern)}`),
    ),
  ).toEqual([])
})

test('no test is left alone or left out', () => {
  const tests = [
    ...names.flatMap((name) => filesUnder(join(PACKAGES, name, 'test'))),
    ...filesUnder(join(ROOT, 'test')),
  ].filter((path) => path.endsWith('.test.ts') && !path.endsWith('architecture.test.ts'))
  expect(tests.filter((path) => /\b(test|it|describe)\.(only|todo)\b/.test(readFileSync(path, 'utf8')))).toEqual([])
})

test('every scenario has its expected transcript, and every transcript its scenario', () => {
  const named = (folder: string, ending: string): string[] =>
    readdirSync(join(ROOT, folder))
      .filter((file) => file.endsWith(ending))
      .map((file) => file.slice(0, -ending.length))
      .sort()
  expect(named('scenarios/expected', '.txt')).toEqual(named('scenarios', '.yaml'))
})

test(`no comment is longer than ${LINE_LENGTH_MAX} characters a line`, () => {
  const files = [...sources.map(({ path }) => path), ...filesUnder(join(ROOT, 'test'))]
  const long = files
    .filter((path) => path.endsWith('.ts'))
    .flatMap((path) =>
      readFileSync(path, 'utf8')
        .split('\n')
        .filter((line) => line.length > LINE_LENGTH_MAX && /^\s*(\/\/|\/?\*)/.test(line))
        .map((line) => `${relative(ROOT, path)}: ${line.trim()}`),
    )
  expect(long).toEqual([])
})
