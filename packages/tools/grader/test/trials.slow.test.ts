/** Each trial, with clients that deserve each result. They mostly wait, so several run at a time. */

import { listTrials, SLOW_TRIALS } from '@fourtwelve/report'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { leaveRowsToLong, leaveToLong, sampleRows } from '../../../../test/kit/long-tests.ts'
import { runs } from '../../../../test/kit/random-runs.ts'
import { lacks } from '../../../../test/kit/skip.ts'
import { eventually } from '../../../../test/kit/waiting.ts'
import { startClient } from '../dist/client-process.js'
import { client, grade, startGrade } from './run-grade.ts'

/** This client retries for 12.7 s. */
const GOOD = { retries: 7, sendsIndex: true }

const resultsOf = (others: string, named: object = {}) => ({
  ...Object.fromEntries(listTrials('vault').map((name) => [name, name === 'baseline' ? 'pass' : others])),
  ...named,
})

const folder = createSharedFolder('fourtwelve-grade-')

describe.concurrent('a client', () => {
  test('that retries with growing waits and sends the index passes every trial, over TLS', async () => {
    const words = ['sh', '-c', 'NODE_EXTRA_CA_CERTS="$VAULT_CACERT" exec "$@"', 'sh', ...client(GOOD)]
    const { code, results, trials, report } = await grade(['--tls', '--positions', '4'], words)
    expect([code, results]).toEqual([0, resultsOf('pass')])
    const statusesOf = (name: string) => trials[name]?.requests.map(({ status }) => status)
    expect(statusesOf('new-token')).toEqual([200, 412, 412, 200, 412, 200])
    expect(statusesOf('own-write')).toEqual([200, 200, 412, 200])
    expect(statusesOf('step-down')?.join()).toMatch(/^(?:(?:500,)+200,?){3}$/)
    expect(statusesOf('crash')?.join()).toMatch(/^(?:502,){7}200(?:(?:,502)+,200){2}$/)
    expect(statusesOf('bad-login')).toEqual([400])
    for (const name of ['step-down', 'crash']) expect(trials[name]?.requests.at(-1)?.node).not.toBe('n0')
    expect(report.longest_lag?.ms).toBeGreaterThan(3_000)
  })

  test('that never retries gets the same results in every run', async () => {
    for (let run = 0; run < runs(1); run++) {
      const { code, results } = await grade([], client())
      const quick = Object.entries(resultsOf('fail', { redirect: 'pass' })).filter(([name]) => !(name in SLOW_TRIALS))
      expect([code, results]).toEqual([1, Object.fromEntries(quick)])
    }
  })

  leaveToLong(() =>
    test('that only reads with VAULT_TOKEN passes no trial whose fault it has not met', async () => {
      const { code, results, report } = await grade([], client({ ...GOOD, steps: ['health', 'read'] }))
      const unmet = ['own-write', 'bad-login'].map((name) => [name, 'not-exercised'])
      expect([code, results]).toEqual([0, resultsOf('pass', Object.fromEntries(unmet))])
      expect(report.only_root_token).toBe(true)
    }),
  )

  test('that retries everything without a wait survives two 412s, but hammers and locks its user', async () => {
    const behavior = { retries: 100_000, waitMs: 0, retried: [400, 403, 412, 429, 503] }
    const only = ['--only', 'new-token,rate-limit,overload', '--only', 'stuck-standby,bad-login']
    const { trials } = await grade(only, client(behavior))
    expect(trials['new-token']?.result).toBe('pass')
    for (const name of ['rate-limit', 'overload', 'stuck-standby'])
      expect(trials[name]).toMatchObject({ result: 'fail', reason: expect.stringContaining('hammered') as string })
    expect(trials['bad-login']).toMatchObject({ result: 'fail', exit_code: null, timed_out: false })
  })

  test.each(
    sampleRows(7, [
      ['retries once', { retries: 1 }, { 'new-token': 'fail' }],
      ['retries twice, quickly', { retries: 2 }, { 'new-token': 'pass', 'long-lag': 'fail' }],
      [
        'retries once in each of 12 threads',
        { retries: 1, readers: 12, steps: ['login', 'read'] },
        { 'new-token': 'fail' },
      ],
      [
        'backs off in each of 12 threads',
        { retries: 4, readers: 12, steps: ['login', 'read'] },
        { 'new-token': 'pass', 'rate-limit': 'pass', 'stuck-standby': 'pass' },
      ],
      [
        'ignores errors',
        { ignoresErrors: true, steps: ['login', 'read'] },
        { 'new-token': 'fail', 'step-down': 'fail' },
      ],
      [
        'ignores the errors of several equal writes',
        { ignoresErrors: true, steps: ['login', 'write', 'write', 'write'] },
        { 'new-token': 'fail', 'step-down': 'fail', crash: 'fail' },
      ],
      [
        'retries one of several equal writes',
        { retries: 4, steps: ['login', 'write', 'write', 'write'] },
        { 'new-token': 'pass', 'step-down': 'pass' },
      ],
      [
        'retries after a timeout of its own',
        // A busy gateway drops a request whose connection has closed already, and the next one meets the fault.
        { retries: 7, steps: ['health', 'impatientRead'], hasRunFile: join(folder, 'has-run') },
        { 'step-down': 'pass', crash: 'pass' },
      ],
      ['reads twice anyway, with a pause', { steps: ['write', 'read', 'pause', 'read'] }, { 'own-write': 'fail' }],
      ['enables a mount and reads from it', { steps: ['mount', 'readMount'] }, { 'own-write': 'fail' }],
      ['creates a secret and lists its folder', { steps: ['create', 'list'] }, { 'own-write': 'fail' }],
      ['changes a secret and lists its folder', { steps: ['write', 'list'] }, { 'own-write': 'not-exercised' }],
      ['reads until it sees its write', { pollsForWrite: true }, { 'own-write': 'pass' }],
      ['sends the index without retries', { sendsIndex: true }, { 'own-write': 'fail' }],
      ['repeats its whole job once', { jobRetries: 1 }, { 'lost-response': 'pass', 'step-down': 'fail' }],
      ['writes to a new path in each run', { retries: 4, steps: ['createRandom', 'read'] }, { 'step-down': 'pass' }],
      [
        'is done before it repeats a renewal',
        { retries: 4, steps: ['login', 'renewAside'] },
        { 'step-down': 'not-exercised' },
      ],
      ['creates a child token', { retries: 2, steps: ['child', 'read'] }, { 'new-token': 'pass' }],
      [
        'creates a batch token with VAULT_TOKEN',
        { tokenType: 'batch', steps: ['child', 'read'] },
        { 'new-token': 'fail' },
      ],
    ]),
  )('that %s', async (_, behavior, expected) => {
    const { results } = await grade(['--only', Object.keys(expected).join()], client(behavior))
    expect(results).toEqual({ baseline: 'pass', ...expected })
  })

  leaveToLong(() =>
    test('that logs in again for each retry is told that it survives no lag', async () => {
      const { trials, report } = await grade(
        ['--only', 'new-token,long-lag,stuck-standby'],
        client({ retries: 5, logsInAgain: true }),
      )
      expect(trials['new-token']?.reason).toContain('3 new tokens')
      expect(trials['long-lag']?.result).toBe('fail')
      expect(trials['long-lag']?.reason).toContain('and kept none')
      expect(report.longest_lag).toEqual({ ms: 0, at_least: false })
    }),
  )

  leaveToLong(() =>
    test('that is still waiting to repeat a rejected login has not given up', async () => {
      const behavior = { steps: ['login'], retries: 9, retried: [400], waitMs: 35_000 }
      const { trials } = await grade(['--only', 'bad-login', '--timeout', '15s'], client(behavior))
      expect(trials['bad-login']).toMatchObject({ result: 'fail', exit_code: null, request_count: 1 })
    }),
  )

  test('that goes on after a rejected login has given up, although it is slow to exit', async () => {
    const behavior = { steps: ['login', 'read', 'pauseIfRefused'], ignoresErrors: true }
    const { trials } = await grade(['--only', 'bad-login', '--timeout', '15s'], client(behavior))
    expect(trials['bad-login']).toMatchObject({ result: 'pass', exit_code: null })
  })

  test.each(leaveRowsToLong([true, false]))(
    'that reads with a batch token fails; its entity is new: %s',
    async (isNew) => {
      const post = (path: string, body: string) =>
        `curl -fsS -H "X-Vault-Token: $VAULT_TOKEN" -d '${body}' "$VAULT_ADDR/v1/auth/userpass/${path}/ci"`
      const setup = [post('users', '{"token_type":"batch"}'), ...(isNew ? [] : [post('login', '{"password":"pw"}')])]
      const steps = isNew ? ['login', 'write', 'read'] : ['write', 'login', 'read']
      const { trials } = await grade(['--only', 'own-write', '--setup', setup.join(' && ')], client({ steps }))
      expect(trials['own-write']?.reason).toBe('GET secret/data/app returned a stale value.')
    },
  )

  test('that sends 50 writes through the standby passes, and sees no warning about the wait', async () => {
    const behavior = { steps: ['login', ...Array.from({ length: 50 }, () => 'write')], refusesWarnings: true }
    const { trials } = await grade(['--only', 'own-write'], client(behavior))
    expect(trials['own-write']).toMatchObject({ result: 'pass', coverage: 'full' })
    expect(trials['own-write']?.requests.filter(({ node }) => node === 'n1')).toHaveLength(49)
  })

  test('meets no 412 if the standbys forward new tokens, and the flags of exec are accepted', async () => {
    const flags = ['--only', 'new-token', '--set', 'replication.allow_forwarding_via_token=new_token', '--lag', '1s']
    const { results, err } = await grade([...flags, '--clusters', '2'], client({ steps: ['login', 'read'] }))
    expect(results['new-token']).toBe('not-exercised')
    expect(err).toContain('--lag has no effect')
  })

  test('that retries once fails a real crash', async () => {
    const { code, report, trials } = await grade(['--only', 'crash', '--failover', 'real'], client({ retries: 1 }))
    expect([code, report.failover]).toEqual([1, 'real'])
    expect(trials['crash']?.reason).toContain('It gave up after 1 retry')
  })

  test('that cannot be started is bad input, and leaves no report', async () => {
    const page = join(folder, 'unwritten.html')
    const { code, err } = await startGrade(['--report', page], ['no-such-command']).ended
    expect([code, existsSync(page)]).toEqual([4, false])
    expect(err).toContain('no-such-command cannot be started: no such file or directory')
  })
})

describe.concurrent('a hanging client is ended with its children', () => {
  /** One child ignores SIGTERM, and another has left the process group. */
  const hang = (file: string) => [
    'sh',
    '-c',
    `(trap '' TERM; exec sleep 600) & a=$!; setsid sleep 600 & echo $$ $a $! > ${file}.new; mv ${file}.new ${file}; wait`,
  ]
  const isAlive = (pid: string) =>
    existsSync(`/proc/${pid}`) && !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z')
  const listAlive = (file: string) => readFileSync(file, 'utf8').trim().split(' ').filter(isAlive)

  test('after --timeout', async () => {
    const file = join(folder, 'timeout')
    const { code, trials } = await grade(['--timeout', '3s'], hang(file))
    expect([code, trials['baseline']]).toMatchObject([2, { timed_out: true, exit_code: null }])
    expect(listAlive(file)).toEqual([])
  })

  test.skipIf(process.platform !== 'linux')('and so is a daemon that it has left, but no other process', async () => {
    const file = join(folder, 'daemon')
    const daemon = `trap "" TERM; echo $$ > ${file}; exec sleep 600`
    const words = ['sh', '-c', `setsid sh -c '${daemon}' > /dev/null 2>&1 & until [ -s ${file} ]; do sleep 0.1; done`]
    const other = startClient(['sleep', '600'], process.env)
    await grade(['--standbys', '0'], words)
    const otherState = await Promise.race([other.exited, Promise.resolve('running')])
    await other.stop()
    expect([listAlive(file), otherState]).toEqual([[], 'running'])
  })

  test.skipIf(process.platform !== 'linux' || lacks('perl', '-v'))(
    'and a daemon that has changed its title',
    async () => {
      const file = join(folder, 'titled')
      const daemon = `$0 = "daemon"; open my $file, ">", "${file}"; print $file $$; close $file; sleep 600`
      await grade(
        ['--standbys', '0'],
        ['sh', '-c', `setsid perl -e '${daemon}' > /dev/null 2>&1 & until [ -s ${file} ]; do sleep 0.1; done`],
      )
      expect(listAlive(file)).toEqual([])
    },
  )

  test('when grade is interrupted', async () => {
    const file = join(folder, 'interrupted')
    const { child, ended } = startGrade([], hang(file))
    await eventually(() => expect(listAlive(file)).toHaveLength(3))
    child.kill('SIGINT')
    expect(await ended).toMatchObject({ code: 130, out: '' })
    expect(listAlive(file)).toEqual([])
  })
})
