/** `exec` and `grade` with the real OpenTofu, `vault`, `bao` and curl, on files that stand for the user's. */

import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import * as fs from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { describe, test, vi, type TestContext } from 'vitest'
import { lacks } from '../../../../test/kit/skip.ts'
import { eventually } from '../../../../test/kit/waiting.ts'
import { BIN } from '../start-process.ts'

const BAO = process.env['BAO'] ?? 'bao'
const MAIN =
  'variable "value" {}\nresource "terraform_data" "x" { input = var.value }\noutput "value" { value = var.value }\n'
const VAULT_MAIN = `terraform {
  required_providers {
    vault = { source = "registry.terraform.io/hashicorp/vault" }
  }
}
resource "vault_kv_secret_v2" "app" {
  mount     = "secret"
  name      = "app"
  data_json = jsonencode({ color = "green" })
}
`
const APPLY = 'apply -auto-approve -var'
const READ = 'curl -sf --retry 2 -o /dev/null -H "X-Vault-Token: $VAULT_TOKEN" "$VAULT_ADDR/v1/sys/mounts"'
const ONE_NODE = ['--standbys', '0']
const BASELINE = ['grade', ...ONE_NODE, '--only', 'baseline']

/** Joins the lines of messages. A path stays on its own line, because it is indented. */
const unwrap = (err: string) => err.replaceAll(/(?<!^  .*)\n(?=\S)/gm, ' ')

const findPrintedCommands = (err: string) => err.match(/^  cp .*/gm).join('\n')

/** The commands run in `work`, next to `home` and `tmp`. */
function createProject({ onTestFinished }: TestContext, files: Record<string, string> = {}) {
  const root = fs.mkdtempSync(join(tmpdir(), 'fourtwelve-protection-'))
  onTestFinished(() => fs.rmSync(root, { recursive: true }))
  const [cwd, HOME, TMPDIR] = [join(root, 'work'), join(root, 'home'), join(root, 'tmp')]
  for (const folder of [cwd, HOME, TMPDIR]) fs.mkdirSync(folder)
  for (const [name, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(cwd, name)), { recursive: true })
    fs.writeFileSync(join(cwd, name), content, { mode: 0o700 })
  }
  const env = { PATH: process.env['PATH'], HOME, TMPDIR, BAO, CHECKPOINT_DISABLE: '1' }
  const shell = async (script: string) => (await promisify(execFile)('sh', ['-ec', script], { cwd, env })).stdout
  const start = (words: string[], variables = {}) => {
    const child = spawn(process.execPath, [BIN, ...words], {
      cwd,
      env: { ...env, ...variables },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    return {
      child,
      ended: Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]).then(([out, err, [code]]) => ({
        code,
        // `BASELINE` injects no fault, so it exits with 2 for a program that works.
        works: code === 0 || (code === 2 && out.includes('No fault was injected')),
        err: unwrap(err),
      })),
    }
  }
  return {
    shell,
    start,
    run: (words: string[], variables = {}) => start(words, variables).ended,
    read: (name: string) => fs.readFileSync(join(cwd, name), 'utf8'),
    waitFor: (name: string) => eventually(() => fs.accessSync(join(cwd, name))),
    /** Returns the names and digests of all files outside the home directory. */
    digest: () => shell(`cd ..; find . -path ./home -prune -o -type f -exec cksum {} + -o -path '*.d/*' -print | sort`),
  }
}

async function listen({ onTestFinished }: TestContext, handle: Parameters<typeof createServer>[1]) {
  const server = createServer(handle).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

function isRunning(pid: string): boolean {
  return fs.existsSync(`/proc/${pid.trim()}`) && !/\) Z /.test(fs.readFileSync(`/proc/${pid.trim()}/stat`, 'utf8'))
}

describe.concurrent.skipIf(lacks('tofu', 'version'))('OpenTofu', () => {
  test('grade restores the state and the workspace of -chdir, and starts each run from the setup', async (context) => {
    const { shell, run, read, digest } = createProject(context, { '../infra/main.tf': MAIN })
    const tofu = 'tofu -chdir=../infra'
    await shell(`${tofu} ${APPLY} value=old; ${tofu} ${APPLY} value=mine; ${tofu} workspace new prod`)
    const before = await digest()
    const setup = `${READ}; ${tofu} workspace select default; ${tofu} ${APPLY} value=x; ${tofu} workspace new ci; ${tofu} ${APPLY} value=setup`
    const program = `${tofu} output value >> ~/seen; ${tofu} ${APPLY} value=run; ${READ}`
    const { code, err } = await run(['grade', '--only', 'step-down', '--setup', setup, '--', 'sh', '-c', program])
    context.expect([code, await digest(), read('../home/seen')]).toEqual([0, before, '"setup"\n"setup"\n"setup"\n'])
    const kept = /content is in:\n +(.*)/.exec(err)?.[1]
    context
      .expect(await shell(`tofu state list -state="$(find ${kept}/discarded-2 -name terraform.tfstate)"`))
      .toBe('terraform_data.x\n')
  })

  test('exec restores the state after a setup that fails, and without a setup', async (context) => {
    const { shell, run, digest } = createProject(context, { 'main.tf': MAIN })
    await shell(`tofu ${APPLY} value=mine`)
    const before = await digest()
    const failed = await run(['exec', ...ONE_NODE, '--setup', `tofu ${APPLY} value=setup; exit 1`, '--', 'true'])
    context.expect([failed.code, await digest()]).toEqual([4, before])
    const { code, err } = await run(['exec', ...ONE_NODE, '--', 'tofu', ...APPLY.split(' '), 'value=new'])
    context.expect([code, err, await digest()]).toEqual([0, context.expect.stringContaining('restored your'), before])
  })

  test('a state survives a setup that calls Terraform by a path, from a script or from make', async (context) => {
    const folders = ['path', 'script', 'make', 'unseen']
    const { shell, run, read } = createProject(context, {
      ...Object.fromEntries(folders.map((folder) => [`${folder}/main.tf`, MAIN])),
      'script/up.sh': `cd "$(dirname "$0")" && env TF_VAR_with-dash=test tofu ${APPLY} value=test`,
      'script/dash.tf': 'variable "with-dash" {}',
      Makefile: `apply:\n\ttofu -chdir=make ${APPLY} value=test\n\t$(TOFU) -chdir=unseen ${APPLY} value=test\n`,
    })
    await shell(`tofu -chdir=path ${APPLY} value=mine; for to in script make unseen; do cp path/*.tfstate $to; done`)
    const mine = read('path/terraform.tfstate')
    const listChanged = () => folders.filter((folder) => read(`${folder}/terraform.tfstate`) !== mine)
    const TOFU = (await shell('command -v tofu')).trim()
    const setup = `${TOFU} -chdir=path ${APPLY} value=test && sh script/up.sh && make apply`
    const { works, err } = await run([...BASELINE, '--setup', setup, '--', 'sh', '-c', READ], { TOFU })
    context.expect([works, listChanged()]).toEqual([true, ['unseen']])
    await shell(findPrintedCommands(err))
    context.expect(listChanged()).toEqual([])
  })

  test.for([
    ['exec', 'ln -s "$TOFU" bin/tofu'],
    ['grade', 'ln -s "$TOFU" tools/tofu; echo "PATH=$PWD/tools:$PATH" >> "$FOURTWELVE_ENV"'],
  ])('%s restores a state after the setup has installed the program: %s', async ([command, setup], context) => {
    const { shell, run, read } = createProject(context, { '../infra/main.tf': MAIN })
    await shell(`mkdir bin tools; tofu -chdir=../infra ${APPLY} value=mine`)
    const mine = read('../infra/terraform.tfstate')
    const [TOFU, PATH] = (await shell('command -v tofu; echo "$PWD/bin:/usr/bin:/bin"')).split('\n')
    const program = `cd "$(echo ../inf)ra" && tofu ${APPLY} value=test && ${READ}`
    const words = command === 'grade' ? BASELINE : ['exec', ...ONE_NODE]
    const { works, err } = await run([...words, '--setup', setup, '--', 'sh', '-c', program], { TOFU, PATH })
    context.expect([works, read('../infra/terraform.tfstate')], err).toEqual([true, mine])
  })

  test('after SIGKILL, an apply fails with a message, and other calls run', async (context) => {
    const { shell, start, read, waitFor } = createProject(context, { 'main.tf': MAIN })
    await shell(`tofu ${APPLY} value=mine`)
    const program = 'echo "$PATH" > path; touch started; while kill -0 $PPID; do sleep .1; done'
    const { child, ended } = start(['exec', ...ONE_NODE, '--', 'sh', '-c', program])
    await waitFor('started')
    child.kill('SIGKILL')
    await ended
    const calls = `tofu ${APPLY} value=test 2> refusal || echo failed; tofu init > /dev/null; tofu output -raw value`
    context.expect(await shell(`PATH=$(cat path); ${calls}`)).toBe('failed\nmine')
    context.expect(read('refusal')).toMatch(/"tofu apply" was not run.*has ended/s)
  })

  test('a real apply that holds the lock keeps its state, although our command wrote that state too', async (context) => {
    const waitInShell = (name) => `until [ -e ${name} ] || [ ! -e main.tf ]; do sleep .1; done`
    const { shell, start, waitFor } = createProject(context, {
      'main.tf': MAIN,
      'slow.txt': `resource "terraform_data" "slow" {\n provisioner "local-exec" { command = "touch locked; ${waitInShell('ended')}" }\n}`,
    })
    const program = `tofu ${APPLY} value=test; touch applied; ${waitInShell('locked')}`
    const { ended } = start(['exec', ...ONE_NODE, '--setup', 'true', '--', 'sh', '-c', program])
    await waitFor('applied')
    const realApply = shell(`mv slow.txt slow.tf; tofu ${APPLY} value=mine`)
    const { err } = await ended
    await Promise.all([shell('touch ended'), realApply])
    context.expect(err).toContain('another process has locked it')
    context.expect(await shell('tofu state list')).toContain('terraform_data.slow')
  })

  test('a state in an HTTP backend changes only with the flag, whichever script makes the call', async (context) => {
    let stored = ''
    const address = await listen(context, async (request, response) => {
      if (request.method === 'POST') stored = await text(request)
      response.writeHead(stored === '' ? 404 : 200).end(stored)
    })
    const { shell, run } = createProject(context, {
      'main.tf': `${MAIN}terraform {\n  backend "http" { address = "${address}" }\n}\n`,
      Makefile: 'clean:\n\ttofu destroy -auto-approve -var value=x\nread:\n\ttofu init && tofu output\n',
    })
    await shell(`tofu init; tofu ${APPLY} value=mine`)
    const mine = stored
    for (const words of [
      ['exec', ...ONE_NODE, '--', 'make', 'clean'],
      ['exec', ...ONE_NODE, '--', 'make', '--ignore-errors', 'clean'],
      ['exec', ...ONE_NODE, '--setup', 'make clean', '--', 'true'],
      ['exec', ...ONE_NODE, '--', (await shell('command -v tofu')).trim(), ...APPLY.split(' '), 'value=test'],
      [...BASELINE, '--', 'make', 'clean'],
      [...BASELINE, '--', 'sh', '-c', `make clean; ${READ}`],
      [...BASELINE, '--setup', 'make clean || true', '--', 'sh', '-c', READ],
    ]) {
      const { code, err } = await run(words)
      context.expect([code, err, stored]).toEqual([4, context.expect.stringMatching(/backend\s+"http"/), mine])
    }
    context.expect((await run(['exec', ...ONE_NODE, '--', 'make', 'read'])).code).toBe(0)
    context.expect((await run(['exec', ...ONE_NODE, '--allow-remote-state', '--', 'make', 'clean'])).code).toBe(0)
    context.expect([mine, stored].map((state) => state.includes('terraform_data'))).toEqual([true, false])
  })

  test("a setup applies Vault's resources, and needs -target if the state has others", async (context) => {
    const { shell, run, read } = createProject(context, { 'main.tf': VAULT_MAIN })
    const installed = dirname(dirname(fs.realpathSync((await shell('command -v tofu')).trim())))
    await shell(`tofu init -plugin-dir=${installed}/plugins`)
    const readSecret = ['--', 'sh', '-c', READ.replace('sys/mounts', 'secret/data/app')]
    for (const words of [['exec', ...ONE_NODE], BASELINE]) {
      const { works, err } = await run([...words, '--setup', 'tofu apply -auto-approve', ...readSecret])
      context.expect([works, await shell('ls')], err).toEqual([true, 'main.tf\n'])
    }
    // The database names Vault's provider, because no other provider is installed.
    const provider = 'provider["registry.terraform.io/hashicorp/vault"]'
    const resources = [{ mode: 'managed', type: 'aws_db_instance', name: 'main', provider, instances: [] }]
    const mine = JSON.stringify({ version: 4, serial: 1, lineage: 'mine', resources })
    await shell(`printf %s '${mine}' > terraform.tfstate`)
    const runWith = (setup: string) => run(['exec', ...ONE_NODE, '--setup', setup, ...readSecret])
    context
      .expect(await runWith('tofu apply -auto-approve'))
      .toMatchObject({ code: 4, err: context.expect.stringContaining('aws_db_instance.main') })
    const { code, err } = await runWith('tofu apply -auto-approve -target=vault_kv_secret_v2.app')
    context.expect([code, read('terraform.tfstate')], err).toEqual([0, mine])
  })
})

describe.concurrent('signals', () => {
  const FILES = { 'terraform.tfstate': 'mine', '../home/.vault-token': 'mine' }
  const LOG_IN = `${READ.replace('sys/mounts', 'auth/token/lookup-self')}; echo root > ~/.vault-token`
  /** The child of the shell writes its state at a signal, as Terraform does. */
  const WORK = `tofu() { echo new > terraform.tfstate; }; tofu apply; ${LOG_IN}; echo A=secret >> "\${FOURTWELVE_ENV:-/dev/null}"
    sh -c 'trap "sleep .3; echo late > terraform.tfstate; exit" TERM HUP; echo $$ > pid.new; mv pid.new pid; while :; do sleep .1; done' 2> /dev/null & wait`

  test.for([
    ['SIGTERM', ['exec', ...ONE_NODE, '--setup', 'true', '--', 'sh', '-c', WORK]],
    ['SIGINT', [...BASELINE, '--', 'sh', '-c', WORK]],
    ['SIGQUIT', [...BASELINE, '--setup', WORK, '--', 'true']],
  ] as const)('%s ends all processes, and then restores the files', async ([signal, words], context) => {
    const { start, read, waitFor, shell } = createProject(context, FILES)
    const { child, ended } = start([...words])
    await waitFor('pid')
    child.kill(signal)
    await ended
    context.expect([isRunning(read('pid')), await shell('ls ../tmp')]).toEqual([false, ''])
    context.expect(Object.keys(FILES).map(read)).toEqual(['mine', 'mine'])
  })

  test.for([
    ['had changed', 'echo new > terraform.tfstate', true],
    ['had not changed yet', 'true', false],
  ] as const)('the copy of a state that a killed exec %s survives the next run', async ([, script, warns], context) => {
    const { run, shell } = createProject(context, FILES)
    await run(['exec', ...ONE_NODE, '--', 'sh', '-c', `${script}; kill -9 $PPID`])
    const { err } = await run(['exec', ...ONE_NODE, '--', 'true'])
    context.expect(err.includes('killed before it restored terraform.tfstate')).toBe(warns)
    context.expect(await shell('find ../home -name terraform.tfstate -exec cat {} +')).toBe('mine')
  })

  test('a run that has been suspended for long is not taken for killed', async (context) => {
    const { start, run, read, waitFor, shell } = createProject(context, FILES)
    const { child, ended } = start(['exec', ...ONE_NODE, '--setup', 'true', '--', 'sh', '-c', WORK])
    await waitFor('pid')
    child.kill('SIGSTOP')
    try {
      if (process.platform === 'linux') await shell('find ../home/.local -exec touch -t 202001010000 {} +')
      context.expect((await run(['exec', ...ONE_NODE, '--', 'true'])).err).not.toContain('killed')
    } finally {
      child.kill('SIGCONT')
      child.kill('SIGTERM')
      await ended
    }
    context.expect(Object.keys(FILES).map(read)).toEqual(['mine', 'mine'])
  })

  test.skipIf(lacks('vault', 'version'))(
    'SIGKILL leaves the copies, but no server and no secret of the setup',
    async (context) => {
      const { start, run, read, waitFor, shell } = createProject(context, FILES)
      const { child } = start([...BASELINE, '--real-server', 'vault', '--setup', WORK, '--', 'true'])
      await waitFor('pid')
      const children = (await shell(`cat /proc/${child.pid}/task/*/children`)).trim().split(' ')
      child.kill('SIGKILL')
      await eventually(async () => {
        context.expect([[...children, read('pid')].filter(isRunning), await shell('ls ../tmp')]).toEqual([[], ''])
      })
      const { err } = await run(['exec', ...ONE_NODE, '--', 'true'])
      const originals = /killed before it restored terraform.tfstate and .*\.vault-token.*\n +(.*)/.exec(err)?.[1]
      context.expect(originals).toMatch(/\/home\/\.local\/state\/fourtwelve\/saved\/[\w-]+$/)
      context.expect(await shell(`find ${originals}/original -type f -exec cat {} +`)).toBe('minemine')
    },
  )
})

describe.concurrent.skipIf(lacks('vault', 'version') || lacks(BAO, 'version'))('the vault and bao commands', () => {
  test('a login changes neither the token file, nor its link, nor what a token helper keeps', async (context) => {
    const { shell, run, read } = createProject(context, {
      token: 'mine',
      helper: '#!/bin/sh\necho "$1" >> ~/helper.log',
    })
    await shell(`ln -s "$PWD/token" ~/.vault-token; echo "token_helper = \\"$PWD/helper\\"" | tee ~/.vault > ~/.bao`)
    const program = 'vault login root && vault token lookup && "$BAO" login root'
    const { works } = await run([...BASELINE, '--no-token', '--root-token=root', '--', 'sh', '-c', program])
    context.expect([works, read('../home/.vault-token')]).toEqual([true, 'mine'])
    await shell('test -L ~/.vault-token; test ! -e ~/helper.log')
  })

  test("the user's token and headers reach no command, but its own login does", async (context) => {
    const mine = 'hvs.TheUsersOwnTokenForTests'
    const { run, read } = createProject(context, { '../home/.vault-token': mine })
    const printTokens = 'echo "[$(vault print token)$("$BAO" print token)]" >> seen'
    const program = `env > env; ${printTokens}; vault login root; ${printTokens}; ${READ.replace('$VAULT_TOKEN', 'root')}`
    const variables = { VAULT_MFA: 'totp:my-code', VAULT_HEADERS: '{"Cookie":"my-cookie"}', TF_VAR_token: mine }
    const { works } = await run([...BASELINE, '--no-token', '--root-token=root', '--', 'sh', '-c', program], variables)
    context.expect([works, read('../home/.vault-token')]).toEqual([true, mine])
    context.expect(read('seen')).toMatch(/^\[\]\n\[rootroot\]\n/)
    context.expect(read('env')).not.toMatch(/my-code|my-cookie|TheUsersOwnToken/)
  })

  test.for([
    [
      'a revoked login',
      'vault write -field=token auth/userpass/login/ci password=pw > ~/.vault-token; vault token revoke "$(cat ~/.vault-token)"',
      'mine',
    ],
    ['a login at another cluster with the same root token', `${READ}; printf root > ~/.vault-token`, 'root'],
    [
      'a token that this cluster has refused',
      'VAULT_TOKEN=real vault token lookup; printf real > ~/.vault-token',
      'real',
    ],
  ])('the token file after %s', async ([, program, expected], context) => {
    const { run, read } = createProject(context, { '../home/.vault-token': 'mine' })
    const { code } = await run(['exec', ...ONE_NODE, '--set', 'given.users.ci.password=pw', '--', 'sh', '-c', program])
    context.expect([code, read('../home/.vault-token')]).toEqual([0, expected])
  })

  test('no request takes a proxy of the user', async (context) => {
    const seen: unknown[] = []
    const proxy = await listen(context, ({ url }, response) => response.writeHead(403).end(String(seen.push(url))))
    const variables = { VAULT_HTTP_PROXY: proxy, BAO_HTTP_PROXY: proxy, http_proxy: proxy, ALL_PROXY: proxy }
    const program = `vault token lookup && "$BAO" token lookup && ${READ}`
    const { run } = createProject(context)
    for (const words of [BASELINE, ['exec', ...ONE_NODE]])
      context.expect([(await run([...words, '--', 'sh', '-c', program], variables)).works, seen]).toEqual([true, []])
  })
})

test.concurrent.for([[BASELINE], [['exec', ...ONE_NODE, '--set', 'given.users.ci.password=pw']]])(
  '%j warns of a setup that has only asked for the health',
  async ([words = []], context) => {
    const { run } = createProject(context)
    const runWith = (setup: string) => run([...words, '--setup', setup, '--', 'sh', '-c', READ])
    const [idle, busy] = [await runWith('curl -s "$VAULT_ADDR/v1/sys/health"'), await runWith(READ)]
    context.expect([idle.works, idle.err]).toEqual([true, context.expect.stringContaining('--setup sent no request')])
    context.expect([busy.works, busy.err]).toEqual([true, context.expect.not.stringContaining('--setup')])
  },
)

test('on Windows, a signal ends the command with taskkill, which also ends its children', async (context) => {
  const { createMarker, trackProcessTree } = await import('@fourtwelve/grader/process-tree')
  const { read, shell } = createProject(context, { taskkill: '#!/bin/sh\necho "$@" > "$0.log"; kill "$2"' })
  const child = spawn('sleep', ['600'])
  vi.stubEnv('PATH', `${(await shell('pwd')).trim()}:${process.env['PATH']}`)
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
  trackProcessTree(child, createMarker(), false).signalCommand('SIGTERM')
  platform.mockRestore()
  vi.unstubAllEnvs()
  context.expect(read('taskkill.log')).toBe(`/pid ${child.pid} /t /f\n`)
})
