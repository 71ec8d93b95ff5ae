/** Tests how `compare` finds the writes that a request depends on. */

import { ROOT_WRITE } from '@fourtwelve/scenario'
import { describe, expect, it } from 'vitest'
import { needsAccessChange } from '../../dist/lag-limits/access-changes.js'
import { findDependencies, findSharedReads } from '../../dist/lag-limits/dependencies.js'
import { turnStepsIntoClient } from '../../dist/lag-limits/single-writes.js'
import {
  client,
  CUT,
  faultStep,
  HANDING_WRITE,
  LOGIN,
  ofClients,
  ofJob,
  READ,
  READ_MISSING,
  READ_OTHER,
  READ_VERSION,
  reader,
  RENEW,
  requestStep,
  S,
  WAITING_READ,
  waitStep,
  workload,
  WRITE,
  writer,
} from './small-inputs.ts'

/** Calls a rule for the first client of a scenario. */
const forFirst = (rule, scenario) => rule(scenario, scenario.clients[0])
const DELETE = { ...READ, method: 'DELETE' }
const CREATE = { ...WRITE, path: 'secret/data/new' }

describe('dependencies', () => {
  it.each([
    ['a read of the written path', [WRITE, READ], [{ write: 0, read: 1 }]],
    ['a read of the same storage key', [WRITE, { ...READ, path: 'secret/metadata/db' }], [{ write: 0, read: 1 }]],
    ['a read that must find nothing', [DELETE, { ...READ_MISSING, path: READ.path }], [{ write: 0, read: 1 }]],
    ['no read before the write', [READ, READ, WRITE], []],
    ['no read of another secret', [WRITE, READ_OTHER], []],
    ['a deletion of a new secret', [CREATE, { ...DELETE, path: CREATE.path }], [{ write: 0, read: 1, tried: 'lost' }]],
    ['a patch of a new secret', [CREATE, { ...CREATE, method: 'PATCH' }], [{ write: 0, read: 1, tried: 'refused' }]],
    ['no deletion of an old secret', [WRITE, DELETE], []],
    ['no second write', [WRITE, WRITE], []],
    ['no use of a new token', [LOGIN, { ...READ, path: 'auth/token/lookup-self', token: RENEW.token }], []],
  ])('within a job include %s', (_, flow, own) => {
    expect(findDependencies(ofJob(flow))).toEqual([{ own, handed: [] }])
  })

  it('between jobs include only writes up to the hand-over, and reads from the wait on', () => {
    const [, { handed }] = findDependencies(ofClients(writer([HANDING_WRITE, WRITE]), reader([READ, WAITING_READ])))
    expect(handed).toEqual([{ writer: 0, write: 0, read: 1, isByValue: false }])
  })

  it('distinguish a handed token from the data that is read with it', () => {
    const scenario = ofClients(
      writer([WRITE, { ...LOGIN, handOver: 'done' }]),
      reader([{ ...WAITING_READ, token: RENEW.token }]),
    )
    expect(findDependencies(scenario)[1].handed).toEqual([
      { writer: 0, write: 0, read: 0, isByValue: false },
      { writer: 0, write: 1, read: 0, isByValue: true },
    ])
  })

  it('follow a chain of hand-overs', () => {
    const relay = { ...reader([{ ...WRITE, path: READ_OTHER.path, after: 'done', handOver: 'next' }]), name: 'relay' }
    const [{ handed }] = findDependencies(ofClients(reader([{ ...READ, after: 'next' }]), relay, writer()))
    expect(handed).toEqual([{ writer: 1, write: 0, read: 0, isByValue: false }])
  })

  it("include a writer's policy only if the reader is refused without it", () => {
    const grant = {
      ...HANDING_WRITE,
      path: 'sys/policies/acl/ci',
      body: { policy: 'path "*" { capabilities = ["read", "delete"] }' },
    }
    const needsGrant = (request) => {
      const clients = [reader([LOGIN, { ...request, token: RENEW.token, after: 'done' }]), writer([grant])]
      return needsAccessChange(workload({ clients }), clients[0], [clients[1]])
    }
    expect([DELETE, READ].map(needsGrant)).toEqual([true, false])
  })

  it('take a write below sys/ in a namespace for a change of access, but no secret with such a name', () => {
    const { given } = workload()
    const requests = [{ ...ROOT_WRITE, path: 'sys/namespaces/team', body: {} }]
    const needsWrite = (write, request) => {
      const clients = [reader([{ ...WRITE, ...request, after: 'done' }]), writer([{ ...HANDING_WRITE, ...write }])]
      return needsAccessChange(workload({ clients, given: { ...given, requests } }), clients[0], [clients[1]])
    }
    expect(needsWrite({ path: 'team/sys/mounts/kv', body: { type: 'kv' } }, { path: 'team/kv/app' })).toBe(true)
    expect(needsWrite({ path: 'secret/data/identity/db' }, { ...READ, path: 'secret/data/identity/db' })).toBe(false)
  })
})

describe('a shared read', () => {
  const expecting = (body) => ({ ...READ, expect: { ...READ_MISSING.expect, status: [200], body } })

  it.each([
    ['cannot fail a job that accepts any value', READ, WRITE, false],
    ['cannot fail a job that checks only the status', expecting([]), WRITE, false],
    ['can fail a job that checks the body', expecting([{ path: ['data'], is: 'present' }]), WRITE, true],
    ['can fail a job that saves a value', READ_VERSION, WRITE, true],
    ['can fail a job if the writer deletes', READ, DELETE, true],
  ])('%s', (_, read, write, canFailJob) => {
    expect(forFirst(findSharedReads, ofClients(client([read]), writer([write])))).toMatchObject([{ canFailJob }])
  })

  it("of a session's own path exists only if the session runs several jobs", () => {
    const flow = [WRITE, READ].map((request) => ({ ...request, path: 'secret/data/${session}' }))
    expect([null, 1].map((sessions) => forFirst(findSharedReads, ofJob(flow, { sessions })).length)).toEqual([0, 1])
  })
})

it('the steps become a client that keeps their waits and clusters', () => {
  const steps = [waitStep(S), faultStep(CUT), waitStep(S), requestStep(READ), requestStep(WRITE, 'west/active')]
  const topology = ['east', 'west'].map((name) => ({ name, standbys: 1 }))
  expect(turnStepsIntoClient({ steps, topology, clients: [] }).clients[0].flow).toMatchObject([
    { method: 'GET', pause: 2 * S, cluster: 'east', node: null },
    { method: 'POST', pause: 0, cluster: 'west', node: null },
  ])
})
