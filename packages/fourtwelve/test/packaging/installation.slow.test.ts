/** The repository itself can be installed: from git, with npx, and as a file that `npm pack` writes. */

import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeAll, describe, expect, test } from 'vitest'
import { sampleRows } from '../../../../test/kit/long-tests.ts'
import { writeExamples } from './manual-examples.ts'
import { cloneRepository, findBrokenLinks, folder, must, ROOT } from './packed-package.ts'

const clone = join(folder, 'clone')
const address = `git+${pathToFileURL(clone).href}`
const COMPARE = 'compare --lag 300ms --only go --runs 1'
const INSTALL = 'npm install --no-audit --no-fund --prefer-offline'

beforeAll(() => cloneRepository(clone))

const USE = `import { startCluster, type StartOptions } from 'fourtwelve'
const options: StartOptions = { standbys: 0 }
void startCluster(options).then(async (cluster) => {
  console.log((await fetch(cluster.url + '/v1/sys/health')).status)
  await cluster.stop()
})
// @ts-expect-error: there is no such option
export const misspelled = () => startCluster({ standby: 1 })
`

/** Packs the copy, because packing rebuilds the bundle, which other tests are using in the original. */
async function pack(directory: string): Promise<string> {
  await must(`npm ci --no-audit --no-fund --prefer-offline ${directory === '.' ? '--ignore-scripts' : ''}`, clone)
  const printed = await must(`npm pack ${directory} --silent --pack-destination ${folder}`, clone)
  return join(folder, /\S+\.tgz/.exec(printed)?.[0] ?? printed)
}

// The three ways give the same code, so CI runs only one of the rows.
describe.each(
  sampleRows(3, [
    ['git', () => Promise.resolve(address)],
    ['pack', () => pack('.')],
    ['release', () => pack('./release')],
  ] as const),
)('npm install from %s', (name, findSource) => {
  const project = join(folder, name)
  beforeAll(async () => {
    mkdirSync(project)
    writeFileSync(join(project, '.npmrc'), 'allow-git=root\n')
    await must(`npm init --yes && ${INSTALL} ${await findSource()}`, project)
  })

  test.each([
    ['run scenarios/01*.yaml', /^PASS /m],
    [COMPARE, /^. go /m],
    ['playground --out page.html && grep -c "<html" page.html', /^1$/m],
    [
      `serve --port 0 --standbys 0 --tls --ready-file ready.json & server=$!
       while kill -0 $server && [ ! -f ready.json ]; do sleep 0.1; done
       FOURTWELVE_READY_FILE=ready.json node_modules/.bin/fourtwelve ctl status > status.txt
       kill $server; wait $server && sed 's/^/status: /' status.txt`,
      /^status: n0 .* active /m,
    ],
  ])('gives the command: %s', async (words, expected) => {
    expect(await must(`node_modules/.bin/fourtwelve ${words}`, project)).toMatch(expected)
  })

  test('gives startCluster with its types, for import and require', async () => {
    for (const file of ['use.mts', 'use.cts']) writeFileSync(join(project, file), USE)
    await must(`${ROOT}node_modules/.bin/tsc --strict --module nodenext use.mts use.cts`, project)
    expect(await must('node use.mjs && node use.cjs', project)).toBe('200\n200')
  })

  test('type-checks the examples of the manual, as ES modules and as CommonJS', async () => {
    for (const name of ['vitest', 'fast-check'])
      symlinkSync(join(ROOT, 'node_modules', name), join(project, 'node_modules', name))
    const files = writeExamples(project)
    expect(files.length).toBeGreaterThanOrEqual(8)
    await must(
      `${ROOT}node_modules/.bin/tsc --noEmit --strict --skipLibCheck --module nodenext --typeRoots ${ROOT}node_modules/@types --types node ${files.join(' ')}`,
      project,
    )
  })

  test('has the dependencies, peers and versions of Node.js that the root names', () => {
    const [own, root] = [join(project, 'node_modules/fourtwelve'), ROOT].map((path) =>
      JSON.parse(readFileSync(join(path, 'package.json'), 'utf8')),
    )
    for (const key of ['dependencies', 'peerDependencies', 'peerDependenciesMeta', 'engines'])
      expect(own[key], key).toEqual(root[key] ?? 'missing')
  })

  test('has every page and picture that its manual links to', () => {
    expect(findBrokenLinks(project)).toEqual([])
  })
})

test('the root package names the same versions as the packages in its bundle', () => {
  const read = (path: string) => JSON.parse(readFileSync(join(ROOT, path, 'package.json'), 'utf8'))
  const bundled = readdirSync(join(ROOT, 'node_modules/@fourtwelve')).map((name) => `node_modules/@fourtwelve/${name}`)
  const used = [...bundled, 'packages/fourtwelve'].map((path) => read(path).dependencies)
  expect(Object.assign({}, ...used)).toMatchObject(read('.').dependencies)
})
