import { walIndex } from '@fourtwelve/protocol'
import { describe, it } from 'vitest'
import { checking } from '../checking.ts'
import { call, entry, reply } from '../history.ts'
import { copied, E0, secretVersion, started, W0, written } from '../two-clusters.ts'

const { expectHeld, expectNotExercised, expectViolated } = checking('primary-prefix')

const VERSION_1 = written(10, E0, 6, { facts: [secretVersion(1)] })
const VERSION_2 = written(20, E0, 7, { facts: [secretVersion(2)] })
const WRITTEN = [...started(), ...VERSION_1, ...VERSION_2]

describe('primary-prefix', () => {
  it('holds if the secondary copies everything, one by one or together', () => {
    expectHeld([...WRITTEN, ...copied(30, 6, 6, secretVersion(1)), ...copied(40, 7, 7, secretVersion(2))], 4)
    expectHeld([...WRITTEN, ...copied(30, 6, 7, secretVersion(2))], 2)
  })

  it('does not take a version that the checker has forgotten for a missing secret', () => {
    const later = Array.from({ length: 600 }, (_, at) =>
      written(21 + at, E0, 8 + at, { facts: [secretVersion(3 + at)] }),
    )
    expectHeld([...WRITTEN, ...later.flat(), ...copied(700, 6, 7, secretVersion(2))], 1)
  })

  it('checks nothing in one cluster', () => expectNotExercised(VERSION_1))

  it('is violated by a copy of what is not committed', () => {
    const uncommitted = entry(30, E0, 8, { facts: [secretVersion(3)] })
    const copy = entry(40, W0, 6, { primaryIndex: walIndex(8), facts: [secretVersion(3)] })
    expectViolated([...WRITTEN, uncommitted, copy], 'copied the log of east up to entry 8', 'Expected at most 7')
  })

  it('is violated by a position that goes back', () => {
    const history = [...WRITTEN, ...copied(30, 6, 7, secretVersion(2)), ...copied(40, 7, 6)]
    expectViolated(history, 'up to entry 7', 'up to entry 6', 'Expected at least 7.')
  })

  it('is violated by a secret that is missing, or older than the position says', () => {
    expectViolated([...WRITTEN, ...copied(30, 6, 7)], 'Expected version 2', 'but it has 0')
    expectViolated([...WRITTEN, ...copied(30, 6, 7, secretVersion(1))], 'Expected version 2', 'but it has 1')
  })

  it('is violated by a secret that the primary does not have', () => {
    const other = secretVersion(1, 'logical/m/metadata/b')
    expectViolated([...started(), ...copied(30, 6, 5, other)], 'Expected version 0 of logical/m/metadata/b')
  })

  it('ignores what stays in its cluster', () => {
    const local = { ...secretVersion(1), local: true } as const
    expectHeld([...started(), ...written(10, E0, 6, { facts: [local] }), ...copied(30, 6, 6)], 1)
  })

  it('allows a secret to be missing that the primary may hide', () => {
    const filter = [
      call(1, 5, E0, { method: 'POST', path: 'sys/replication/performance/primary/paths-filter/west' }),
      reply(1, 6, 204, E0, 5),
    ]
    expectHeld([...started(), ...filter, ...VERSION_1, ...copied(30, 6, 6)], 1)
  })
})
