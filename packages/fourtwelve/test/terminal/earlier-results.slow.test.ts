/**
 * Tests that after any error, each output file has either its earlier content or a whole new result, and that the exit
 * code is 4.
 */

import { startCluster, type TestCluster } from 'fourtwelve'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { IS_LONG, leaveRowsToLong, leaveToLong } from '../../../../test/kit/long-tests.ts'
import { launchForTest } from '../../../../test/kit/programs.ts'
import { lacks, shouldSkip } from '../../../../test/kit/skip.ts'
import { BIN } from '../start-process.ts'

const INPUTS = {
  'steps.yaml': 'steps: [{ node: n0, post: secret/data/a, body: { data: { a: b } }, expect: 200 }]',
  'jobs.yaml': 'duration: 1s\nclients: [{ name: a, arrival: { rate: 5/s }, flow: [{ get: auth/token/lookup-self }] }]',
  'typo.yaml': 'lagg: 1s',
  'vault.hcl': 'storage "raft" {}',
  'typo.hcl': 'storage "raft" {',
  'history.ndjson': readFileSync(
    fileURLToPath(new URL('../../../../test/releases/cf9b166/history.ndjson', import.meta.url)),
  ),
}

/** A whole result of each kind matches the pattern for its extension. */
const WHOLE: Record<string, RegExp> = {
  xml: /<\/testsuites>\n$/,
  html: /<\/html>\n$/,
  ndjson: /\}\n$/,
  json: /\}\n$/,
  yaml: /\n$/,
  txt: /\n$/,
  svg: /<\/svg>\n?$/,
}

interface Row {
  /** The command line, in which `%` stands for the input, and `@` for the flags. */
  readonly line: string
  readonly input: readonly [right: string, mistaken: string]
  /** The flags that write files. Each has its value, followed by the names of its files if the value is a directory. */
  readonly flags: readonly (readonly [flag: string, value: string, ...files: string[]])[]
  readonly before?: string
}

const JUNIT = ['--junit', 'out/a.xml'] as const
const REPORT = ['--report', 'out/a.html'] as const
const SAVE = ['--save', 'out/a.json'] as const
const JOBS = ['jobs.yaml', 'typo.yaml'] as const
const HISTORY = ['history.ndjson', 'typo.yaml'] as const
const PART = ['part.json', 'typo.yaml'] as const
const SWEEP = '--over lag=1ms,2ms --only none --jobs 1'

const ROWS: readonly Row[] = [
  { line: 'run % @', input: ['steps.yaml', 'typo.yaml'], flags: [JUNIT, REPORT, ['--history', 'out/a.ndjson']] },
  { line: 'check % @', input: HISTORY, flags: [REPORT] },
  { line: 'export % @', input: HISTORY, flags: [['--output', 'out/a.ndjson']] },
  { line: 'import % --force @', input: ['vault.hcl', 'typo.hcl'], flags: [['--output', 'out/a.yaml']] },
  { line: 'init --force % @', input: ['--full', '--typo'], flags: [['', 'out/a.yaml']] },
]

const FUZZ = 'fuzz --mutant index-before-write --seeds 1..20 --jobs 1'

const LONG_ROWS: readonly Row[] = [
  { line: 'playground % @', input: JOBS, flags: [['--out', 'out/a.html']] },
  { line: 'compare % --only none --jobs 1 @', input: JOBS, flags: [REPORT] },
  { line: `sweep % ${SWEEP} @`, input: JOBS, flags: [SAVE, REPORT] },
  { line: 'fuzz % --seeds 1..1 --jobs 1 @', input: JOBS, flags: [SAVE, JUNIT] },
  { line: 'merge % @', input: PART, flags: [REPORT], before: `sweep jobs.yaml ${SWEEP} --shard 1/1 --save part.json` },
  { line: 'merge % @', input: PART, flags: [JUNIT], before: 'fuzz --seeds 1..1 --jobs 1 --shard 1/1 --save part.json' },
  { line: 'probe % --duration 1s @', input: ['$ADDRESS', 'ftp://'], flags: [SAVE, REPORT] },
  { line: 'grade --only own-write --standbys 1 @ -- %', input: ['true', './missing'], flags: [JUNIT, REPORT] },
  { line: 'bench % --mitigation none @', input: JOBS, flags: [REPORT, ['--out', 'out', 'jobs.txt', 'jobs.svg']] },
  {
    line: 'mutants --only % --no-shrink --baseline-seeds 1 --jobs 1 @',
    input: ['no-token-index-check', 'typo'],
    flags: [['--out', 'out', 'no-token-index-check.yaml']],
  },
]

/** Runs "$@" while `out` is a disk of its own, with its earlier files and FREE bytes of room. */
const ON_SMALL_DISK = `mv out earlier && mkdir out && mount -t tmpfs -o size=32m tmpfs out && cp -a earlier/. out || exit 9
head -c "$FREE" /dev/zero > out/room; cat /dev/zero > out/filler 2> /dev/null; rm out/room
"$@"; code=$?
rm out/filler && cp -a out later && umount out && rmdir out && mv later out && exit $code`

const onSmallDisk = (free: number): string => `FREE=${free} unshare -rm sh -c '${ON_SMALL_DISK}' sh `
/**
 * Only the long tests mount a full disk, because that needs a privilege. The others limit the size of files instead.
 */
const ON_FULL_DISK = IS_LONG ? onSmallDisk(0) : 'ulimit -f 0; '

const whyNot = process.platform === 'linux' ? null : 'it needs /dev/full'

describe.skipIf(shouldSkip(whyNot) || (IS_LONG && lacks('unshare', '-rm', 'true')))('an earlier result', () => {
  let cluster: TestCluster
  beforeAll(async () => void (cluster = await startCluster({ standbys: 1, lag: '0ms' })))
  afterAll(() => cluster.stop())

  function prepare() {
    const cwd = createFolder('fourtwelve-earlier-')
    for (const [name, content] of Object.entries(INPUTS)) writeFileSync(join(cwd, name), content)
    mkdirSync(join(cwd, 'out'))
    const env = { PATH: process.env['PATH'], HOME: cwd, ADDRESS: cluster.address('n0'), NODE: process.execPath, BIN }
    return {
      cwd,
      run: (line: string, prefix = '') =>
        launchForTest(['sh', '-c', `${prefix}"$NODE" "$BIN" ${line}`], { cwd, env }).ended,
      read: (path: string) => readFileSync(join(cwd, path), 'utf8'),
    }
  }

  test.each([...ROWS, ...leaveRowsToLong(LONG_ROWS)])('survives each error of $line', async (row) => {
    const { cwd, run, read } = prepare()
    const [right, mistaken] = row.input
    const write = (input: string, flags = row.flags) =>
      row.line.replace('%', input).replace('@', flags.map(([flag, value]) => `${flag} ${value}`).join(' '))
    const listFiles = (flags = row.flags) =>
      flags.flatMap(([, value, ...files]) => (files.length === 0 ? value : files.map((name) => join(value, name))))
    const expectWhole = (files: readonly string[]) => {
      for (const path of files) expect(read(path).slice(-100), path).toMatch(WHOLE[path.split('.')[1]])
    }
    if (row.before !== undefined) await run(row.before)
    const first = await run(write(right))
    expect(first.code, first.errors).toBeLessThan(4)
    expectWhole(listFiles())

    // Each flag in turn writes to `/dev/full`, except `--save`, which refuses a device at once. If the command has only
    // one flag, its standard output goes there instead.
    const devices = row.flags.filter(([flag, , ...files]) => flag !== '--save' && files.length === 0)
    for (const full of row.flags.length === 1 ? [null] : devices) {
      const others = row.flags.filter((flag) => flag !== full)
      for (const path of listFiles(others)) writeFileSync(join(cwd, path), '')
      const line = full === null ? `${write(right)} > /dev/full` : write(right, [[full[0], '/dev/full'], ...others])
      const { code, errors } = await run(line)
      expect([code, errors], line).toEqual([4, expect.stringContaining('cannot be written: no space left')])
      expectWhole(listFiles())
      if (others.includes(JUNIT)) expect(read(JUNIT[1])).toMatch(/<testcase (?![^]*<error)/)
    }

    const earlier = listFiles().map(read)
    const listChanged = () => listFiles().filter((path, at) => read(path) !== earlier[at])
    const onFullDisk = await run(write(right), ON_FULL_DISK)
    expect([onFullDisk.code, onFullDisk.errors]).toEqual([4, expect.stringContaining('cannot be written')])
    expect(listChanged()).toEqual([])

    expect((await run(write(mistaken))).code).toBe(4)
    // `run` reports an invalid file in JUnit, so that CI does not show the earlier pass.
    expect(listChanged()).toEqual(row.line.startsWith('run') ? [JUNIT[1]] : [])
    expectWhole(listFiles())
  })

  // `serve` removes its ready file when it ends, so the earlier file in this test names a process that still runs.
  test('survives each error of serve --ready-file', async () => {
    const { cwd, run, read } = prepare()
    const earlier = `${JSON.stringify({ version: 1, pid: process.pid, cluster_id: 'a', root_token: 'b' }, null, 2)}\n`
    writeFileSync(join(cwd, 'out/a.json'), earlier)
    const line = 'serve --port 0 --standbys 0 --storage memory --ready-file out/a.json'
    const [mistaken, onFullDisk] = [await run(`${line} --lag typo`), await run(line, ON_FULL_DISK)]
    expect([mistaken.code, mistaken.errors]).toEqual([4, expect.stringContaining('typo')])
    expect([onFullDisk.code, onFullDisk.errors]).toEqual([4, expect.stringContaining('a.json cannot be written')])
    expect([readdirSync(join(cwd, 'out')), read('out/a.json')]).toEqual([['a.json'], earlier])
  })

  // These commands replace no file, so a finding that differs from an earlier one gets a new name.
  leaveToLong(() =>
    test.each([
      { line: `${FUZZ} --out out`, before: null },
      { line: 'merge part.json --out out', before: `${FUZZ} --shard 1/1 --save part.json` },
    ])('survives each error of $line', async ({ line, before }) => {
      const { cwd, run, read } = prepare()
      const readAll = () => readdirSync(join(cwd, 'out')).map((name) => read(`out/${name}`))
      if (before !== null) await run(before)
      expect((await run(line)).code).toBe(1)
      const [finding] = readAll()
      const edited = '# The user has edited this finding.\n'
      writeFileSync(join(cwd, 'out', readdirSync(join(cwd, 'out'))[0]), edited)

      expect((await run(`${line} typo.yaml`)).code).toBe(4)
      const onFullDisk = await run(line, ON_FULL_DISK)
      expect([onFullDisk.code, onFullDisk.errors]).toEqual([4, expect.stringContaining('cannot be written')])
      expect(readAll()).toEqual([edited])

      expect((await run(`${line} --junit /dev/full`)).code).toBe(4)
      expect(new Set(readAll())).toEqual(new Set([edited, finding]))
    }),
  )

  leaveToLong(() =>
    test.each(['', 'ln out/a.ndjson out/link; '])(
      'survives a disk with room for the new one only once: %s',
      async (link) => {
        const { run, read } = prepare()
        const larger = 'run jobs.yaml --set duration=60s --history'
        await run(`${larger} new.ndjson`)
        await run('run jobs.yaml --history out/a.ndjson')
        const earlier = read('out/a.ndjson')
        const { code } = await run(
          `${larger} out/a.ndjson`,
          link + onSmallDisk(Math.round(read('new.ndjson').length * 1.3)),
        )
        expect([code, read('out/a.ndjson') === earlier]).toEqual([4, true])
      },
    ),
  )
})
