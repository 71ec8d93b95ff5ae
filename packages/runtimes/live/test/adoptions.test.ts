import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { claimRequest, createAdoptions, type AdoptionRequest } from '../dist/node/adoptions.js'

const FOREIGN = { cluster: 'other', clusterName: 'other', keys: {}, values: [] }

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
afterEach(() => void vi.useRealTimers())

function request() {
  const [posted, results]: [AdoptionRequest[], (string | null)[]] = [[], []]
  const adoptions = createAdoptions((one) => posted.push(one))
  adoptions.request(FOREIGN, (error) => results.push(error))
  return { adoptions, posted, results }
}

test('a restore that a blocked thread does not take fails, and cannot be taken later', () => {
  const { posted, results } = request()
  vi.runAllTimers()
  expect(results).toEqual([expect.stringContaining('nothing was restored')])
  expect(claimRequest(posted[0].claim)).toBe(false)
})

test('a restore that was taken may last for any time, and a second one is refused meanwhile', () => {
  const { adoptions, posted, results } = request()
  expect(claimRequest(posted[0].claim)).toBe(true)
  vi.runAllTimers()
  adoptions.request(FOREIGN, (error) => results.push(error))
  adoptions.finish(null)
  expect(results).toEqual([expect.stringContaining('another snapshot'), null])
  expect(posted).toHaveLength(1)
})
