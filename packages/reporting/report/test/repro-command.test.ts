import { execFileSync } from 'node:child_process'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { reproCommand } from '@fourtwelve/report'
import { runs } from '../../../../test/kit/random-runs.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

describe('the command that repeats a run', () => {
  it('has no unnecessary quotes', () => {
    expect(reproCommand({ file: 'scenarios/a.yaml', seed: 42, set: [['topology.standbys', '3']] })).toBe(
      'npx fourtwelve run scenarios/a.yaml --seed 42 --set topology.standbys=3',
    )
  })

  it('does not start with a dash in the name of a file', () => {
    expect(reproCommand({ file: '-x.yaml', seed: 1, set: [] })).toBe('npx fourtwelve run ./-x.yaml --seed 1')
  })

  it.skipIf(lacksOnWindows('POSIX shell'))('is parsed correctly by a shell', () => {
    const text = fc.string({
      unit: fc.constantFrom('a', ' ', "'", '"', '$', '`', '\\', '*', '{', '>', ';', 'ü'),
      minLength: 1,
      maxLength: 8,
    })
    fc.assert(
      fc.property(text, text, text, (file, path, value) => {
        const command = reproCommand({ file: `s/${file}`, seed: 7, set: [[path, value]] })
        const shown = execFileSync('sh', ['-c', `npx() { printf '%s\\n' "$@"; }; ${command}`], {
          encoding: 'utf8',
        })
        expect(shown).toBe(
          `${['fourtwelve', 'run', `s/${file}`, '--seed', '7', '--set', `${path}=${value}`].join('\n')}\n`,
        )
      }),
      { numRuns: runs(50) },
    )
  })
})
