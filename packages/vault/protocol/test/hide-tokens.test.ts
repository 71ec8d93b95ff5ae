import { hideTokens } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'

test.each([
  ['dev', '{"env":"development","host":"dev.example.com","dev_id":"my-dev"}', null],
  ['test', '{"image":"app-latest","tests":1}', null],
  ['a.b', 'axb', null],
  ['dev', '{"a":"dev","b":"Bearer dev"}', '{"a":"…","b":"Bearer …"}'],
  ['dev', 'GET /v1/auth/token/lookup/dev?token=dev&next=a%2Fdev', 'GET /v1/auth/token/lookup/…?token=…&next=a%2F…'],
  ['dev', String.raw`{"file":"token:\ndev\n"}`, String.raw`{"file":"token:\n…\n"}`],
  ['a+(b', 'The token is a+(b.', 'The token is ….'],
])('the token %s is hidden only where it stands whole in %s', (token, text, hidden) => {
  expect(hideTokens(text, [token])).toBe(hidden ?? text)
})
