/** The entry point of the container image translates the command and the variables of a dev server for `serve`. */

import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8')
const [, DEFAULTS] = /FOURTWELVE_OPTIONS="(.+)"/.exec(read('../../../../Dockerfile')) ?? []
const LAG = '--lag 300ms --balancer perfstandbyok'

/** Prints the command instead of running it, because it needs fixed ports. `image.long.test.ts` runs it. */
function translate(command: string, variables: object = {}) {
  const script = `fourtwelve() { echo "$@"; }\n${read('../../image/entrypoint.sh')}`
  const env = { PATH: process.env['PATH'], FOURTWELVE_OPTIONS: DEFAULTS, ...variables }
  return spawnSync('sh', ['-c', script, 'sh', ...(command.match(/\S+/g) ?? [])], { env, encoding: 'utf8' })
}

describe.skipIf(lacksOnWindows('shell syntax'))('the entry point', () => {
  test.each([
    ['', {}, `--root-token=root ${LAG}`],
    ['', { VAULT_DEV_ROOT_TOKEN_ID: '' }, DEFAULTS],
    ['', { VAULT_DEV_ROOT_TOKEN_ID: 'ci' }, LAG],
    ['', { VAULT_DEV_ROOT_TOKEN_ID: 'ci', FOURTWELVE_OPTIONS: `--root-token root ${LAG}` }, `--root-token root ${LAG}`],
    ['', { FOURTWELVE_OPTIONS: '--lag 1s' }, '--lag 1s'],
    ['', { VAULT_DEV_LISTEN_ADDRESS: '[::]:1234' }, `${DEFAULTS} --host :: --port 1234`],
    ['--lag 1s', { BAO_DEV_LISTEN_ADDRESS: ':1234' }, '--lag 1s --host 0.0.0.0 --port 1234'],
    ['serve --port 9000', { VAULT_DEV_LISTEN_ADDRESS: '127.0.0.1:1234' }, '--port 9000'],
    ['server -dev -dev-no-store-token -log-level debug', {}, DEFAULTS],
    ['server -dev -dev-root-token-id=ci', {}, `${LAG} --root-token=ci`],
    ['server -dev-kv-v1', {}, `${DEFAULTS} --kv-v1`],
    ['server -dev -dev-kv-v1=false', {}, DEFAULTS],
    ['bao server -dev', { BAO_DEV_ROOT_TOKEN_ID: 'ci' }, LAG],
    ['vault server --dev --dev-root-token-id a=*', { VAULT_DEV_ROOT_TOKEN_ID: 'ci' }, `${LAG} --root-token=a=*`],
    ['server -dev-root-token-id=ci -dev', { FOURTWELVE_OPTIONS: '--lag 1s' }, '--lag 1s --root-token=ci'],
    [
      'server -dev -dev-listen-address=vault:1234',
      { VAULT_DEV_LISTEN_ADDRESS: ':9' },
      `${DEFAULTS} --host vault --port 1234`,
    ],
  ])('translates "%s" with %j', (command, variables, options) => {
    const host = options?.includes('--host') === true ? '' : '--host 0.0.0.0 '
    expect(translate(command, variables).stdout).toBe(`serve ${host}--one-port --ready-file  ${options}\n`)
  })

  test('passes other commands on unchanged', () => {
    expect(translate('compare --lag 1s', { VAULT_DEV_LISTEN_ADDRESS: 'x' }).stdout).toBe('compare --lag 1s\n')
  })

  test.each([
    ['server', 'add -dev'],
    ['server -config=/x.hcl', 'serve --uninitialized'],
    ['server -config /x.hcl', 'serve --uninitialized'],
    ['server -dev -dev-tls', '"-dev-tls" is not supported'],
    ['server -dev -dev-root-token-id', '-dev-root-token-id has no value'],
    ['server -dev -dev-listen-address=8200', '"8200" is not HOST:PORT'],
    ['server -dev -dev-listen-address=vault:', '"vault:" is not HOST:PORT'],
    ['server -dev -dev-listen-address=http://vault:8200', '"http://vault:8200" is not HOST:PORT'],
  ])('refuses "%s"', (command, message) => {
    expect(translate(command)).toMatchObject({ status: 4, stdout: '', stderr: expect.stringContaining(message) })
  })
})
