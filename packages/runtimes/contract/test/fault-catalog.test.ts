import { FAULT_NAMES, faultSpec, isDelay, isOutageThat } from '@fourtwelve/runtime-contract'
import { expect, test } from 'vitest'

test('a fault and the fault that ends it are both delays or both outages', () => {
  for (const kind of FAULT_NAMES)
    expect(isDelay({ kind: faultSpec(kind).endedBy ?? kind }), kind).toBe(isDelay({ kind }))
})

test.each([
  ['slow-apply', { isDelay: true, stopsNode: false, refusesClients: false }],
  ['cut', { isDelay: false, stopsNode: false, refusesClients: false }],
  ['pause', { isDelay: false, stopsNode: true, refusesClients: false }],
  ['condition', { isDelay: false, stopsNode: false, refusesClients: true }],
  ['restart', { isDelay: false, stopsNode: true, refusesClients: true }],
] as const)('the effect of %s', (kind, effect) => {
  expect({
    isDelay: isDelay({ kind }),
    stopsNode: isOutageThat('stopsNode', kind),
    refusesClients: isOutageThat('refusesClients', kind),
  }).toEqual(effect)
})

test.each(['a-later-fault', 'constructor'])('the unknown fault %s of a history stops no node', (name) => {
  expect(isOutageThat('stopsNode', name)).toBe(false)
})
