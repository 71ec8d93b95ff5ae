import { expect, test } from 'vitest'
import { chooseOpener } from '../../../src/commands/playground/open-browser.ts'

test.each([
  ['darwin', {}, 'open'],
  ['win32', {}, 'rundll32'],
  ['linux', { DISPLAY: ':0' }, 'xdg-open'],
  ['linux', { DISPLAY: '', WAYLAND_DISPLAY: 'wayland-0' }, 'xdg-open'],
  ['linux', {}, undefined],
] as const)('on %s with %o, the browser is opened by %s', (platform, env, program) => {
  expect(chooseOpener(platform, env)?.[0]).toBe(program)
})
