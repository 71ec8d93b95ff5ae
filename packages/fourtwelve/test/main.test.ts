import { INVARIANTS } from '@fourtwelve/checker'
import { MITIGATIONS } from '@fourtwelve/scenario'
import { loadScenario } from 'fourtwelve/commands'
import { describe, expect, it } from 'vitest'
import { version } from '../../../package.json'
import { command } from './memory-io.ts'

describe('the command line', () => {
  it.each([['run'], ['token'], ['token', 'decode'], ['index'], ['index', 'decode'], ['schema'], ['init']])(
    'has help for %s %s with a description and an example',
    async (...words) => {
      for (const flag of ['--help', '-h']) {
        const { code, out, err } = await command([...words, flag])
        expect({ code, err }).toEqual({ code: 0, err: '' })
        expect(out).toMatch(/^Usage: fourtwelve /)
        expect(out).toMatch(/\n\n[A-Z][^\n]+\.?/)
        expect(out).toContain('fourtwelve ')
      }
    },
  )

  it('wraps the help to the width of the terminal, but no command to copy', async () => {
    const words = ['', 'run', 'check', 'export', 'fuzz', 'mutants', 'serve', 'ctl', 'token', 'index', 'schema', 'init']
    for (const word of words) {
      const { out } = await command([...(word === '' ? [] : [word]), '--help'], { isTerminal: true })
      const tooLong = out.split('\n').filter((line) => line.length > 80 && !line.startsWith('  $ '))
      expect(tooLong).toEqual([])
    }
  })

  it.each([
    ['help', 'explain'],
    ['--', 'help', 'explain'],
  ])('loads the command of %s %s', async (...words) => {
    expect((await command(words)).out).toMatch(/^Usage: fourtwelve explain \[options\] \[input/)
  })

  it('prints its version', async () => {
    expect(await command(['--version'])).toMatchObject({ code: 0, out: `${version}\n` })
  })

  it('without arguments, prints its help to standard error and exits with 4', async () => {
    const { code, out, err } = await command([])
    expect({ code, out }).toEqual({ code: 4, out: '' })
    expect(err).toContain('fourtwelve run "scenarios/01*.yaml"')
  })

  it.each([
    [['rnu'], 'Did you mean run?'],
    [['rnu'], 'see `fourtwelve --help`'],
    [['token', 'decod'], 'Did you mean decode?'],
    [['token', 'decode'], 'see `fourtwelve token decode --help`'],
    [['run', 'a.yaml', '--seed', 'x'], 'see `fourtwelve run --help`'],
    [['run', 'a.yaml', '--jsn'], 'Did you mean --json?'],
    [['compare', '--nodes', '5'], "'--nodes'\n(Did you mean --standbys?"],
    [['serve', '--nodes=5'], 'Did you mean --standbys?'],
    [['run', 'a.yaml', '--output', 'json'], "'--output'\n(Did you mean --json?)"],
    [['run', 'a.yaml', '--duration=5s'], 'Did you mean --set duration=TIME?'],
    [['compare', '--core', '5'], 'Did you mean --cores?'],
    [['sweep', '--only', 'VAULT_MAX_RETRIES'], 'choose one of go, go-retry-5'],
    [['run', 'a.yaml', '--mitigation', 'when_inconsistent'], 'choose one of agent-fail'],
    [['init', '--forc'], 'Did you mean --force?'],
    [['run'], 'missing required argument'],
    [['schema', 'x'], 'too many arguments'],
  ])('%j exits with 4 and prints %s', async (argv, message) => {
    const { code, out, err } = await command(argv)
    expect({ code, out }).toEqual({ code: 4, out: '' })
    expect(err).toMatch(/^fourtwelve: /)
    expect(err).toContain(message)
  })

  it('prints defaults as values of the flags', async () => {
    const { out } = await command(['fuzz', '--help'])
    for (const words of ['(default: 30s)', '(default: one for each core: ', '(default: failures)']) {
      expect(out).toContain(words)
    }
  })

  it('does not print a token that is given as a command', async () => {
    const { code, err } = await command(['token', 'hvs.CAESIABCDEFGHIJKLMNOPQRSTUVWX'])
    expect(code).toBe(4)
    expect(err).not.toContain('ABCDEF')
  })
})

describe('fourtwelve schema', () => {
  it('prints a JSON Schema with all client presets and invariants', async () => {
    const { code, out } = await command(['schema'])
    expect(code).toBe(0)
    expect(JSON.parse(out)).toMatchObject({ $schema: 'http://json-schema.org/draft-07/schema#', type: 'object' })
    for (const name of [...MITIGATIONS, ...INVARIANTS.map((invariant) => invariant.name)])
      expect(out).toContain(JSON.stringify(name))
  })
})

describe('fourtwelve init', () => {
  it('writes a scenario that passes unchanged', async () => {
    const { code, out, files } = await command(['init'])
    expect(code).toBe(0)
    expect(out).toContain('fourtwelve run scenario.yaml')
    const text = files.get('scenario.yaml') ?? ''
    expect(text).toContain('fourtwelve run scenario.yaml')
    expect((await command(['run', 'scenario.yaml'], { files: { 'scenario.yaml': text } })).code).toBe(0)
  })

  it('overwrites a file only with --force', async () => {
    const files = { 'mine.yaml': 'mine' }
    const rejected = await command(['init', 'mine.yaml'], { files })
    expect(rejected.code).toBe(4)
    expect(rejected.err).toContain('--force')
    expect(rejected.files.get('mine.yaml')).toBe('mine')
    const forced = await command(['init', 'mine.yaml', '--force'], { files })
    expect(forced.code).toBe(0)
    expect(forced.files.get('mine.yaml')).toContain('question:')
  })
})

describe('loadScenario', () => {
  it('prefers the given seed to that of the file', () => {
    const readText = (): { text: string } => ({
      text: 'question: Why?\nseed: 1\nsteps: [{ get: sys/health, node: n0, expect: 200 }]\n',
    })
    expect(loadScenario('a.yaml', { set: [], seed: 9, readText })).toMatchObject({ scenario: { seed: 9, name: 'a' } })
    expect(loadScenario('a.yaml', { set: [], seed: null, readText })).toMatchObject({ scenario: { seed: 1 } })
  })
})
