import { CLIENT_PRESETS, NO_TIMEOUT, policyFor, PROGRAMS, type ClientPreset } from '@fourtwelve/client'
import { milliseconds, seconds, type Method } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { ALMOST_ONE, oneCall, staleUntil } from './one-call.ts'

describe('client presets', () => {
  it('are plain data', () => {
    expect(JSON.parse(JSON.stringify(CLIENT_PRESETS))).toEqual(CLIENT_PRESETS)
  })

  it('have the numbers of DefaultConfig for the Go client', () => {
    expect(CLIENT_PRESETS.go).toMatchObject({
      retry: {
        kind: 'linear-jitter',
        statuses: [412],
        retryServerErrors: true,
        max: 2,
        minWait: milliseconds(1000),
        maxWait: milliseconds(1500),
      },
      index: { kind: 'forget' },
      forward: 'never',
      followRedirects: 1,
      timeout: seconds(60),
    })
  })

  it.each(['none', 'go-no-retry'] as const)('make one attempt only for %s', (name) => {
    const call = oneCall(CLIENT_PRESETS[name], staleUntil(milliseconds(1)), () => 0)
    expect(call).toEqual({ attempts: [0], outcome: 412, ended: 0 })
  })

  it('have no deadline for a Config without DefaultConfig', () => {
    expect(CLIENT_PRESETS['go-no-retry'].timeout).toBe(NO_TIMEOUT)
  })

  it('merge as the Go client for ReadYourWrites', () => {
    expect(CLIENT_PRESETS['read-your-writes'].index).toMatchObject({ kind: 'remember', merge: 'go' })
    expect(CLIENT_PRESETS['conditional-forward'].index).toMatchObject({ kind: 'remember', merge: 'go' })
  })

  it('wait as their libraries do', () => {
    const waitsOf = (name: ClientPreset, unit: number): readonly number[] =>
      oneCall(CLIENT_PRESETS[name], staleUntil(seconds(1e6)), () => unit).attempts.map((at) => at / 1000)
    expect(waitsOf('hvac-retry', 0)).toEqual([0, 0, 200, 600])
    expect(waitsOf('hvac-retry-5', 0)).toEqual([0, 0, 1000, 3000, 7000, 15_000])
    expect(waitsOf('hvac-read-your-writes', 0).at(-1)).toBe(36_500)
    expect(waitsOf('go-retry-5', ALMOST_ONE).at(-1)).toBe(22_500)
    expect(waitsOf('vault-ruby-retry', 0)).toEqual([0, 50, 100])
    expect(waitsOf('vault-ruby-retry', ALMOST_ONE)).toEqual([0, 50, 150])
    expect(waitsOf('fast-retry', 0).slice(0, 8)).toEqual([0, 50, 150, 350, 750, 1550, 2550, 3550])
    // 12 retries would take longer than the timeout of the call.
    expect(waitsOf('agent-retry', 0)).toEqual([0, 1, 3, 6, 10, 15, 21, 28, 36, 45, 55].map((at) => at * 1000))
  })
})

describe('policyFor', () => {
  const request = (method: Method, index: readonly string[] = []) => ({ method, index })
  const retries = (name: ClientPreset, sent: ReturnType<typeof request>): boolean =>
    oneCall(policyFor(CLIENT_PRESETS[name], sent), staleUntil(milliseconds(1)), () => 0.5).attempts.length > 1

  it('removes the retries of hvac for methods that urllib3 does not retry', () => {
    expect(retries('hvac-retry', request('GET'))).toBe(true)
    expect(retries('hvac-retry', request('PUT'))).toBe(true)
    expect(retries('hvac-retry', request('POST'))).toBe(false)
    expect(retries('hvac-retry', request('LIST'))).toBe(false)
    expect(retries('fast-retry', request('POST'))).toBe(true)
  })

  it('returns the 412 of an Agent with when_inconsistent = "fail", once it has an index', () => {
    expect(retries('agent-fail', request('GET'))).toBe(true)
    expect(retries('agent-fail', request('GET', ['v1:...']))).toBe(false)
    expect(retries('agent-retry', request('GET', ['v1:...']))).toBe(true)
  })
})

it.each(Object.entries(PROGRAMS))('%s has lines for each preset that is advised for it', (_, { best, snippets }) => {
  expect(Object.keys(snippets)).toEqual(expect.arrayContaining(Object.values(best ?? {})))
})
