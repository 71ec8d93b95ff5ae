/** The real OpenTofu writes states outside the working directory, in calls that only the wrapper sees. */

import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { sampleRows } from '../../../../test/kit/long-tests.ts'
import { lacks } from '../../../../test/kit/skip.ts'
import { createProject } from './project.ts'

const FILES = {
  '../real/infra/main.tf': 'resource "terraform_data" "a" { input = uuid() }',
  '../real/infra/dev.hcl': 'path = "../dev.json"\nworkspace_dir = "../spaces"',
}
const APPLY = 'tofu apply -auto-approve'
const BACKEND = `printf 'terraform {\\n backend "local" {}\\n}' > backend.tf`
const DEV = 'tofu init -reconfigure -backend-config=dev.hcl'
const PROD = 'tofu init -reconfigure -backend-config path=../prod.json'
const LIST = 'cd ../real; find . -type f -exec cksum {} + -o -type l -print | sort'

test.skipIf(lacks('tofu', 'version'))('a plain init migrates a state only if it has a copy', async () => {
  const variables = { PATH: process.env['PATH'], CHECKPOINT_DISABLE: '1' }
  const { env, shell, protect, read } = createProject(FILES, variables)
  await shell({ env }, `cd ../real/infra; ${APPLY} -state=../dev.json; ${APPLY}; ${BACKEND}`)
  const mine = read('../real/dev.json')
  const before = await shell({ env }, LIST)
  const protection = protect('make')
  const migrate = () => shell(protection, 'cd ../real/infra; echo yes | tofu init -input=true -backend-config=dev.hcl')
  const obstacle = join(protection.tokenLog, '..', 'original')
  writeFileSync(obstacle, '')
  expect(await migrate()).toMatchObject({ code: 1, err: expect.stringContaining('state was not copied') })
  expect(read('../real/dev.json')).toBe(mine)
  rmSync(obstacle)
  expect(await migrate()).toMatchObject({ code: 0 })
  protection.end()
  expect(await shell({ env }, LIST)).toEqual(before)
})

describe.skipIf(lacks('tofu', 'version'))('all files are restored after', () => {
  test.each(
    sampleRows(3, [
      ['a plan for another backend', `${BACKEND}; ${DEV}; ${APPLY}; tofu plan -out p; ${PROD}`, 'tofu apply p'],
      ['-state', `${APPLY} -state=../a`, `${APPLY} -state ../a`],
      [
        '-state-out and -backup',
        `${APPLY}; cp *.tfstate ../a; echo mine > ../b`,
        `${APPLY} -state-out=../a -backup=../b`,
      ],
      [
        'a migration of workspaces',
        `${BACKEND}; ${DEV}; ${APPLY}; ${PROD}; ${APPLY}; tofu workspace new w; ${APPLY}`,
        'tofu init -force-copy -backend-config=dev.hcl',
      ],
      ['a first migration', `${APPLY}; ${BACKEND}`, 'tofu init -force-copy -backend-config=dev.hcl'],
      [
        'two backends in turn',
        `${BACKEND}; ${DEV}; ${APPLY}; ${PROD}; ${APPLY}`,
        `${DEV}; ${APPLY}; ${PROD}; ${APPLY}`,
      ],
      ['TF_CLI_ARGS_apply', `${APPLY} '-state=../a b'`, `TF_CLI_ARGS_apply='-state="../a b"' ${APPLY}`],
      [
        'TF_CLI_ARGS_state_rm',
        `${APPLY} -state=../a`,
        'TF_CLI_ARGS_state_rm=-state=../a tofu state rm terraform_data.a',
      ],
      ['a subcommand in TF_CLI_ARGS', APPLY, 'TF_CLI_ARGS="apply -auto-approve" tofu'],
      [
        '-chdir through a link',
        `${APPLY} -state=../a; ln -s "$PWD" ../../link`,
        'cd ../..; tofu -chdir=link destroy -auto-approve -state=../a',
      ],
      [
        'TF_DATA_DIR',
        `export TF_DATA_DIR=../data; ${BACKEND}; ${DEV}; tofu workspace new w; ${APPLY}`,
        `TF_DATA_DIR=../data ${APPLY}`,
      ],
      [
        'a state that is a link',
        `${APPLY} -state=../a; ln -s ../a terraform.tfstate`,
        `${APPLY}; ${APPLY} -state=../a`,
      ],
      [
        'changes of workspaces',
        `tofu workspace new w; ${APPLY}; cp *.d/w/*.tfstate ../a`,
        'tofu env new -state ../a x; tofu workspace delete -force w',
      ],
      ['TF_WORKSPACE', APPLY, `TF_WORKSPACE=w ${APPLY}`],
      [
        'state mv and push',
        `${APPLY}; ${APPLY} -state=../a`,
        'tofu state mv -state-out=../a terraform_data.a terraform_data.b; tofu state push -force ../a',
      ],
    ]),
  )('%s', async (_, real, temporary) => {
    const { env, shell, protect, said } = createProject(FILES, { PATH: process.env['PATH'], CHECKPOINT_DISABLE: '1' })
    expect(await shell({ env }, `cd ../real/infra; exec < /dev/null; ${real}`)).toMatchObject({ code: 0 })
    const before = await shell({ env }, LIST)
    const protection = protect('make')
    const result = await shell(protection, `cd ../real/infra; exec < /dev/null; ${temporary}`)
    const during = await shell({ env }, LIST)
    protection.end()
    expect(result).toMatchObject({ code: 0 })
    expect(during).not.toEqual(before)
    expect(await shell({ env }, LIST)).toEqual(before)
    expect(said.join('\n')).not.toContain('not undone')
  })
})
