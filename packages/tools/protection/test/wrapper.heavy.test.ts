/** What the wrapper does around a call. The files that the real OpenTofu writes are in opentofu.slow.test.ts. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { createProject } from './project.ts'

const OUTSIDE = '../infra/terraform.tfstate'
/** The pause lets the coarse clock of the file system advance past the start of the run. */
const ENTER = 'sleep 0.02; cd ../infra; S=terraform.tfstate'

function createWithTofu(files = {}) {
  const project = createProject({ [OUTSIDE]: 'mine', ...files })
  project.installTofu('[ "$1" != apply ] || printf %s "$2" > terraform.tfstate; echo "ran $1"')
  return project
}

describe.skipIf(lacksOnWindows('shell syntax'))('the wrapper', () => {
  test('keeps the first copy, and copies a real apply between two calls', async () => {
    const { protect, shell, write, read, listCopies } = createWithTofu()
    const protection = protect('make')
    await shell(protection, 'cd ../infra; tofu apply first')
    write(OUTSIDE, 'real')
    await shell(protection, 'cd ../infra; tofu apply second')
    expect(listCopies()).toContain('original mine')
    protection.end()
    expect([read(OUTSIDE), listCopies()]).toEqual(['mine', ['before-call-1 real', 'discarded-1 second']])
  })

  test.each([
    'mv $S keep; tofu apply a; mv keep $S',
    'tofu apply a; cp $S keep; tofu apply b; cp keep $S',
    'tofu apply a; mv $S keep; echo fixture > $S; tofu apply b; mv keep $S',
    'tofu apply a; echo fixture > $S; tofu apply b',
    'tofu apply a; rm $S',
    'tofu apply a; rm $S; tofu apply b',
  ])("leaves the user's state after each run of %s", async (command) => {
    const { protect, shell, read, at } = createWithTofu()
    fs.utimesSync(at(OUTSIDE), 1e9, 1e9)
    const protection = protect('make')
    for (const finish of [protection.endSetup(), protection.end]) {
      expect(await shell(protection, `${ENTER}; ${command}`)).toMatchObject({
        code: 0,
        err: '',
      })
      finish()
      expect(read(OUTSIDE)).toBe('mine')
    }
  })

  test.each([
    'mv $S keep; echo fixture > $S; tofu apply a || mv keep $S',
    'mv $S keep; cp -p old-fixture $S; tofu init; tofu apply a || mv keep $S',
    'mv $S keep; tofu init; echo fixture > $S; tofu apply a || mv keep $S',
    'mv $S keep; tofu apply a; mv keep $S; tofu apply b || true',
  ])('refuses a state without a copy that may be a fixture: %s', async (command) => {
    const { protect, shell, read, at } = createWithTofu({ '../infra/old-fixture': 'fixture' })
    for (const path of [OUTSIDE, '../infra/old-fixture']) fs.utimesSync(at(path), 1e9, 1e9)
    const protection = protect('make')
    const { err } = await shell(protection, `${ENTER}; ${command}`)
    protection.end()
    expect([err, read(OUTSIDE)]).toEqual([expect.stringContaining('before fourtwelve had a copy'), 'mine'])
  })

  test.each([
    ['SIGINT', 7],
    ['SIGTERM', 7],
    ['SIGKILL', null],
  ])('passes on the input, %s and the exit code, and the state is restored', async (signal, code) => {
    const { protect, installTofu, read, at } = createWithTofu()
    installTofu('trap "exit 7" INT TERM; cat > terraform.tfstate; while sleep 0.3; do echo waiting; done')
    const protection = protect('make')
    const call = spawn('tofu', ['apply'], { cwd: at('../infra'), env: protection.env })
    call.stdin.end('input')
    await once(call.stdout, 'data')
    call.kill(signal)
    const [exitCode] = await once(call, 'close')
    const written = read(OUTSIDE)
    protection.end()
    expect([exitCode, written, read(OUTSIDE)]).toEqual([code, 'input', 'mine'])
  })

  test('resets a state that concurrent calls have found after the setup', async () => {
    const { protect, shell, read } = createWithTofu()
    const protection = protect('make')
    const reset = protection.endSetup()
    const { out } = await shell(protection, 'cd ../infra; for n in 1 2 3 4 5; do tofu apply $n & done; wait')
    reset()
    expect([out, read(OUTSIDE)]).toEqual(['ran apply\n'.repeat(5), 'mine'])
    protection.end()
  })

  test('refuses only calls that change state while the copy fails', async () => {
    const { protect, shell, read } = createWithTofu()
    const protection = protect('make')
    const obstacle = join(protection.tokenLog, '..', 'original')
    const call = (command) => shell(protection, `cd ../infra; ${command}`)
    fs.writeFileSync(obstacle, '')
    for (const command of ['tofu apply a', 'tofu state rm a.b'])
      expect(await call(command)).toEqual({
        code: 1,
        out: '',
        err: expect.stringMatching(/was not run.*cannot be copied/s),
      })
    for (const words of ['init', 'plan', 'state list', 'workspace select a', 'destroy -help', '-version', '"apply a"'])
      expect(await call(`tofu ${words}`)).toEqual({ code: 0, out: expect.stringMatching(/^ran /), err: '' })
    expect(() => protection.throwIfRefused()).toThrow(/cannot\sbe\scopied/)
    fs.rmSync(obstacle)
    expect((await call('tofu apply a')).code).toBe(0)
    protection.end()
    expect(read(OUTSIDE)).toBe('mine')
  })

  test.each([
    [`printf '#!/bin/sh\\necho pinned' > ../first/tofu`, 'pinned\n'],
    ['ln -s "$(command -v tofu)" ../first/tofu', 'ran version\n'],
    [`printf '#!/bin/sh\\necho shim; exec "%s" version' "$(command -v tofu)" > ../first/tofu`, 'shim\nran version\n'],
  ])('runs the program that is installed by %s', async (install, expected) => {
    const { protect, shell } = createWithTofu()
    const protection = protect('make')
    const { out } = await shell(protection, `mkdir ../first; ${install}; chmod +x ../first/tofu; tofu version`)
    protection.end()
    expect(out).toBe(expected)
  })

  test.each([
    ['if false; then tofu apply; fi', false],
    [['sh', '-ec', 'A=b timeout 60 tofu apply'], false],
    ['PATH="$HOME:$PATH" tofu apply', false],
    ['/opt/bin/tofu apply', true],
    ['PATH="$HOME/../bin:$PATH" tofu apply', true],
    ['PATH=$(pwd)/bin:$PATH tofu apply', true],
    ['mise exec -- tofu apply', true],
    ['env -i sh -c "tofu apply"', true],
    ['bash -lc "tofu apply"', true],
    ['. ./tools.sh; tofu apply', true],
    ['tofu1.9 apply', true],
    ['tofu apply', true, { PATH: '/opt/bin' }],
  ])('the text %j is evidence: %s', (main, isEvidence, variables = {}) => {
    const { protect, write, read } = createWithTofu({ 'terraform.tfstate': 'mine' })
    const protection = protect('true', { main })
    protection.endSetup(variables)
    write('terraform.tfstate', 'changed')
    protection.end()
    expect(read('terraform.tfstate')).toBe(isEvidence ? 'mine' : 'changed')
  })

  test("brings back the user's removed directory, but not the command's temporary copy of it", async () => {
    const { protect, shell, read, at } = createWithTofu()
    const protection = protect('make')
    await shell(
      protection,
      'cd ../infra; tofu apply a; cp -R . ../copy; cd ../copy; tofu apply b; cd ..; rm -r infra copy',
    )
    protection.end()
    const hasCreationTimes = fs.statSync(at('.')).birthtimeMs > 0
    expect([read(OUTSIDE), fs.existsSync(at('../copy'))]).toEqual(['mine', !hasCreationTimes])
  })
})
