/** If two runs of `exec` or `grade` write the same Terraform state, the run that ends last must restore it. */

import { appendFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { checkInterleaving } from './interleaving.ts'
import { createProject } from './project.ts'

const INSIDE = 'a/terraform.tfstate'
const OUTSIDE = '../outside/terraform.tfstate'
const FIRST_ENDS = { who: 'first', does: 'end' }
const NEXT_TRIAL = { who: 'second', does: 'next-trial' }
const write = (who, file = OUTSIDE) => ({ who, does: 'write', file })

function createOutsideProject(files) {
  const project = createProject({ '../outside/main.tf': '', ...files })
  project.installTofu('printf %s "$TEXT" > terraform.tfstate')
  const apply = async (run, text) =>
    expect(await project.shell(run, `cd ../outside; TEXT=${text} tofu apply`)).toMatchObject({ code: 0 })
  return { ...project, apply }
}

describe.skipIf(lacksOnWindows('shell syntax'))('after a hand-over', () => {
  test.each([
    [[], null],
    [['second'], null],
    [['user'], 'user 3'],
    [['user', 'second'], 'user 3'],
  ])('of a new state, writes by %j leave %j', async (writers, content) => {
    const steps = [write('second'), write('first'), FIRST_ENDS, ...writers.map((who) => write(who))]
    expect((await checkInterleaving([], steps)).read(OUTSIDE)).toBe(content)
  })

  test.each([INSIDE, OUTSIDE])('%s is restored, unless the user has written it since', async (file) => {
    const steps = [write('second', file), NEXT_TRIAL, write('first', file), FIRST_ENDS]
    expect((await checkInterleaving([file], steps)).read(file)).toBe(`original ${file}`)
    expect((await checkInterleaving([file], [...steps, write('user', file)])).read(file)).toBe('user 4')
  })

  test('in format 3, which names only the path, the state is restored', async () => {
    const project = createOutsideProject({ [OUTSIDE]: 'user' })
    const run = project.protect('make')
    await project.apply(run, 'second')
    project.write(OUTSIDE, 'first')
    appendFileSync(join(dirname(run.tokenLog), 'handed-over-paths'), `${project.at(OUTSIDE)}\0`)
    run.end()
    expect(project.read(OUTSIDE)).toBe('user')
  })
})
