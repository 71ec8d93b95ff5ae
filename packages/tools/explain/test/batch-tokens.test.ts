import { decodeToken, explain } from '@fourtwelve/explain'
import { expect, test } from 'vitest'

test.each([
  [
    "'token_type' cannot be 'batch' or 'default_batch' when set to generate tokens with limited use count",
    'token_num_uses=0',
  ],
  ["'token_type' cannot be 'batch' or 'default_batch' when set to generate periodic tokens", 'token_period=0'],
  ['batch tokens cannot be root tokens', 'name other policies'],
  ['batch tokens cannot create more tokens', 'skip_child_token'],
])('the explanation of "%s" says %s', (error, remedy) => {
  const [explained] = explain(`Code: 400. Errors:\n\n* ${error}`).errors
  expect(explained?.name).toBe('batch-token-limit')
  expect(explained?.causes).toContainEqual(expect.stringContaining(remedy))
})

test('a batch token of OpenBao is not described as something that a standby applies', () => {
  const text = decodeToken(`b.${'A'.repeat(120)}`).lines.join('\n')
  expect(text).toContain('every node accepts it immediately')
  expect(text).not.toContain('has not applied it')
})
