/** Checks that the source follows the conventions and layers of docs/development/architecture.md. */

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { listRepositoryFiles } from '../kit/repository-files.ts'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const PACKAGES = join(ROOT, 'packages')

/** A group imports only from the groups before it, and a package only from those before it in its own group. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  text: [],
  vault: ['protocol', 'raft', 'sdk', 'plugins', 'node'],
  runtimes: ['contract', 'simulation', 'live', 'http'],
  checking: ['client', 'checker', 'scenario', 'fuzzer', 'mutants', 'comparison', 'verdict'],
  reporting: ['report', 'page'],
  tools: [
    'benchmark',
    'files',
    'explain',
    'real-cluster',
    'probe',
    'importer',
    'real-run',
    'test-cluster',
    'protection',
    'grader',
  ],
  fourtwelve: [],
}
/** These stand on less than their place would allow, which is what makes them independent. */
const ONLY_IMPORTS: Readonly<Record<string, RegExp>> = {
  'vault/raft': /^vault\/protocol$/,
  'vault/plugins': /^vault\/(protocol|sdk)$/,
  'vault/node': /^vault\/(protocol|raft|sdk)$/,
  'runtimes/contract': /^vault\/protocol$/,
  'runtimes/live': /^(text|vault\/|runtimes\/contract)/,
  'runtimes/http': /^(text|vault\/protocol|runtimes\/contract)$/,
  'checking/client': /^(text|vault\/protocol)$/,
  'checking/checker': /^vault\/protocol$/,
  'tools/files': /^(?!reporting|checking\/comparison)/,
  'tools/real-cluster': /^(?!reporting|checking\/comparison)/,
  'tools/probe': /^(?!reporting|checking\/comparison)/,
}
const IMPURE = /^(runtimes\/(live|http)|checking\/mutants|reporting\/page|tools\/(?!explain).*|fourtwelve)$/
const FILE_LINES_MAX = 300
/** The formatter wraps code; this is for comments. */
const LINE_LENGTH_MAX = 120
const BANNED_NAMES = /^(utils?|helpers?|manager|common|types|misc)\b/

interface Source {
  readonly package: string
  readonly path: string
  readonly text: string
}

const filesUnder = (folder: string): string[] =>
  listRepositoryFiles(relative(ROOT, folder).replaceAll(sep, '/')).map((path) => join(ROOT, path))

const names = Object.entries(GROUPS).flatMap(([group, members]) =>
  members.length === 0 ? [group] : members.map((member) => `${group}/${member}`),
)
const FOLDER_OF = new Map(
  names.map((name) => [JSON.parse(readFileSync(join(PACKAGES, name, 'package.json'), 'utf8')).name as string, name]),
)
const sources: readonly Source[] = names.flatMap((name) =>
  filesUnder(join(PACKAGES, name, 'src')).map((path) => ({ package: name, path, text: readFileSync(path, 'utf8') })),
)
const short = ({ path }: Source): string => path.slice(ROOT.length)

const importsOf = ({ text }: Source): readonly string[] =>
  [
    ...text.matchAll(/^(?:import|export)\b[^'"]*?from\s+'([^']+)'/gms),
    ...text.matchAll(/(?:^import\s+|\bimport\()'([^']+)'/gm),
  ].map((found) => found[1] ?? '')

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

test('every package has its place in a group', () => {
  const groups = readdirSync(PACKAGES, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  const found = groups.flatMap(({ name }) =>
    existsSync(join(PACKAGES, name, 'package.json'))
      ? [name]
      : readdirSync(join(PACKAGES, name)).map((member) => `${name}/${member}`),
  )
  // An older checkout may have left folders with nothing but built files.
  expect(found.filter((name) => existsSync(join(PACKAGES, name, 'src'))).sort()).toEqual(names.toSorted())
})

describe.each(names)('package %s', (name) => {
  const own = sources.filter((source) => source.package === name)
  const allowed = names.slice(0, names.indexOf(name)).filter((other) => ONLY_IMPORTS[name]?.test(other) ?? true)

  test('imports only packages below it', () => {
    const wrong = own.flatMap((source) =>
      [...source.text.matchAll(/'(@fourtwelve\/[\w-]+)[\w/-]*'/g)]
        .filter(([, from = '']) => !allowed.includes(FOLDER_OF.get(from) ?? ''))
        .map(([from]) => `${short(source)} imports ${from}`),
    )
    expect(wrong).toEqual([])
  })

  test('exports no two things under one name', () => {
    const declaration = /^export (?:abstract |async )?(?:function\*?|const|let|class|interface|type) (\w+)/gm
    const exported = own
      .flatMap(({ text }) => [...new Set(Array.from(text.matchAll(declaration), ([, word]) => word))])
      .toSorted((a, b) => a.localeCompare(b))
    expect(exported.filter((word, at) => word === exported[at + 1])).toEqual([])
  })

  test('has no import cycle between its files; imports of types and `import()` count', () => {
    expect(importCycle(own)).toEqual([])
  })

  test('has no import cycle between its folders; `src` and each nested folder count as one each', () => {
    // An entry point exports from every folder, and no folder imports it.
    const inner = own.filter(({ path }) => !/[/\\]src([/\\]formats)?[/\\]index\.ts$/.test(path))
    expect(importCycle(inner, dirname)).toEqual([])
  })

  if (IMPURE.test(name)) return
  test('is pure: no node: import, no clock, no chance, nothing asynchronous', () => {
    const wrong = own
      .filter(({ path }) => !path.endsWith('.d.ts'))
      .flatMap((source) => {
        const code = source.text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/\/\/.*$/gm, '')
        const found = [
          /'node:/,
          // A comparison waits for the runs that its caller performs, in threads or in a browser.
          ...(name === 'checking/comparison' ? [] : [/\basync\b/, /(?<!-)\bawait\b(?!-state)/, /\bPromise\b/]),
          /\bMath\.random\b/,
          // Engines differ in their last bits: packages/runtimes/contract/src/math/exact-math.ts has what is needed.
          /\bMath\.(a?(cos|sin|tan)h?|atan2|cbrt|exp|expm1|hypot|log|log10|log1p|log2|pow)\b/,
          /\bsetTimeout\b/,
          /\bconsole\./,
        ].filter((banned) => banned.test(code))
        const date = /\bnew Date\b|\bDate\./.test(code) && !source.path.endsWith(join('/go/text.ts')) ? ['Date'] : []
        return [...found, ...date].map((banned) => `${short(source)} has ${String(banned)}`)
      })
    expect(wrong).toEqual([])
  })
})

test('a folder of the node imports only those before it', () => {
  const order = `storage namespaces mounts records policy messages state audit response backend tokens leases wrapping
    auth events peers replication identity cubbyhole sys router request .`.split(/\s+/)
  const rank = (path: string) =>
    order.indexOf(dirname(relative(join(PACKAGES, 'vault/node/src'), path)).split(sep)[0] ?? '')
  const wrong = sources
    .filter((source) => source.package === 'vault/node')
    .filter((source) => rank(source.path) < 0 || localImports(source).some((to) => rank(to) > rank(source.path)))
  expect(wrong.map(short)).toEqual([])
})

test('no command imports another, and no shared folder of the command line imports a command', () => {
  const root = join(PACKAGES, 'fourtwelve/src')
  const findCommand = (path: string): string | undefined => {
    const [folder, name] = relative(root, path).split(sep)
    return folder === 'commands' ? name : undefined
  }
  // The files in `src` itself are the entry points, which load the commands.
  const inFolders = sources.filter((source) => source.package === 'fourtwelve' && dirname(source.path) !== root)
  const wrong = inFolders.flatMap((source) =>
    localImports(source)
      .filter((to) => findCommand(to) !== undefined && findCommand(to) !== findCommand(source.path))
      .map((to) => `${short(source)} imports ${relative(root, to)}`),
  )
  expect(wrong).toEqual([])

  const defining = inFolders.filter(({ text }) => /^export function add\w+Command\(/m.test(text))
  expect(defining).not.toEqual([])
  expect(defining.filter(({ path }) => findCommand(path) === undefined).map(short)).toEqual([])
})

test('no source reaches into another package by a relative path', () => {
  const leaves = (source: Source) =>
    localImports(source).some((to) => !to.startsWith(join(PACKAGES, source.package, '/')))
  expect(sources.filter(leaves).map(short)).toEqual([])
})

/** These sources parse JSON that is no file or text of a user. */
const OTHER_JSON: Readonly<Record<string, readonly string[]>> = {
  'Vault defines how requests and stored values are parsed, and the HTTP server has limits for them': [
    'vault/',
    'runtimes/http/',
    'checking/scenario/src/simulated/given-requests.ts',
    'tools/grader/src/gateway/exchanges.ts',
  ],
  'the responses of a server': [
    'runtimes/live/src/node/fetch-keys.ts',
    'tools/benchmark/',
    'tools/grader/src/snippets.ts',
    'tools/real-cluster/src/endpoint.ts',
    'tools/real-run/src/sandbox/mount-requests.ts',
    'reporting/page/src/console/store.ts',
  ],
  'what fourtwelve itself has just written, or was built with': [
    'checking/fuzzer/src/reductions.ts',
    'checking/fuzzer/src/unroll.ts',
    'checking/scenario/src/guesses/correct-guesses.ts',
    'checking/scenario/src/schema/json-schema.ts',
    'checking/scenario/src/schema/strict-object.ts',
    'reporting/page/src/frame/come-alive.ts',
    'tools/grader/src/watchdog.ts',
    'tools/test-cluster/src/simulate/cluster/committed-data.ts',
    'fourtwelve/src/page/write-page.ts',
    'fourtwelve/src/commands/sweep/upgrade-sweep-part.ts',
    'fourtwelve/src/terminal/version.ts',
  ],
}

describe("users' YAML and JSON pass the limits in packages/text/src/input", () => {
  const outside = sources.filter(({ path }) => !path.startsWith(join(PACKAGES, 'text/src/input/')))
  const isAt = (source: Source, place: string): boolean => source.path.startsWith(join(PACKAGES, place))

  test('JSON is parsed with readJson or tryJson of @fourtwelve/text', () => {
    const parsing = outside.filter(({ text }) =>
      /(?<!`|typeof )\b(?:JSON\.parse|parseJson|parseJsonObject)\b/.test(text),
    )
    const places = Object.values(OTHER_JSON).flat()
    expect(parsing.filter((source) => !places.some((place) => isAt(source, place))).map(short)).toEqual([])
    expect(places.filter((place) => !parsing.some((source) => isAt(source, place)))).toEqual([])
  })

  test('YAML is parsed with readYamlDocuments of @fourtwelve/text/yaml', () => {
    const harmless = /^(?:type \w+|is[A-Z]\w+|Document|stringify|visit|)$/
    const parsesYaml = (source: Source): boolean => {
      const lists = [...source.text.matchAll(/^import (?:(type )?\{([^}]*)\}) from 'yaml'/gm)]
      const names = lists.flatMap(([, isType, list = '']) => (isType === undefined ? list.split(',') : []))
      const imports = importsOf(source).filter((from) => /^(?:js-)?yaml\b/.test(from))
      return imports.length > lists.length || names.some((name) => !harmless.test(name.trim()))
    }
    expect(outside.filter(parsesYaml).map(short)).toEqual([])
  })
})

test('every file opens with a comment that says what it owns', () => {
  const code = sources.filter(({ path }) => !path.endsWith('.json'))
  expect(code.filter(({ text }) => !/^(\/\*\*|\/\/|#!)/.test(text)).map(short)).toEqual([])
})

test('no file says by its name that it holds anything and everything', () => {
  expect(sources.filter(({ path }) => BANNED_NAMES.test(basename(path))).map(short)).toEqual([])
})

// Comments do not count, so that nobody shortens an explanation to stay below the limit.
test(`no file is longer than ${FILE_LINES_MAX} lines without its comments`, () => {
  const countLines = (text) => text.split('\n').filter((line) => !/^\s*(\/[/*]|\*[ /]|\*$)/.test(line)).length
  expect(sources.filter(({ text }) => countLines(text) > FILE_LINES_MAX).map(short)).toEqual([])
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
