import { expect, test } from 'vitest'
import { parseVariables, runSetup } from '../dist/setup-command.js'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

const NEVER = new Promise(() => undefined)

test.each([
  ['A=1\nB=x=y\n', { A: '1', B: 'x=y' }],
  ['# ids\r\n\r\nexport A=a b\r\nB=\r\n', { A: 'a b', B: '' }],
  ['A=1\nA="$(two)" \nB="a" "b"\nC=a #b', { A: '$(two)', B: '"a" "b"', C: 'a #b' }],
  ['PEM<<END\nx=1\n\n# y\nEND\nB=2', { PEM: 'x=1\n\n# y', B: '2' }],
])('reads the variables of %j', (text, variables) => expect(parseVariables(text)).toEqual(variables))

test.each([
  ['A=1\nhunter2', 'line 2 of $FOURTWELVE_ENV is not NAME=value'],
  ['A<<END\nhunter2', 'line 1 of $FOURTWELVE_ENV begins A'],
  ['A=hunter2\0', 'A is binary'],
])('rejects %j without showing the value', (text, message) => {
  expect(() => parseVariables(text)).toThrow(message)
  expect(() => parseVariables(text)).not.toThrow('hunter2')
})

test.skipIf(lacksOnWindows('POSIX shell'))(
  'a setup hands over its variables, and what it has started runs until it is stopped',
  async () => {
    const setup = await runSetup('sleep 600 & echo "PID=$!" >> "$FOURTWELVE_ENV"', process.env, NEVER)
    expect(process.kill(Number(setup?.variables['PID']), 0)).toBe(true)
    await setup?.stop()
  },
)

test('a setup that fails shows its output', () =>
  expect(runSetup('echo no mount && exit 3', process.env, NEVER)).rejects.toThrow(/exited with 3\.[^]*no mount/))
