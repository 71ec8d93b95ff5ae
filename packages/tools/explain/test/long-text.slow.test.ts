import { expect, test } from 'vitest'
import { explain } from '../dist/index.js'
import { SLICE_LENGTH } from '../dist/readers/slice-text.js'

test.each([
  'Code: 403. Errors:\\n\\n* 2 errors occurred:\\n\\t* permission denied\\n\\t* invalid token',
  'HTTP/1.1 412 Precondition Failed',
  'open /etc: permission denied',
])('finds the same in %j wherever a long text is cut', (message) => {
  const { errors } = explain(message)
  // With these, the end of a slice, and of what each pattern takes from it, falls into one of the copies.
  const copies = 70
  for (let shift = 0; shift < message.length; shift += 7) {
    const text = `${'-'.repeat(SLICE_LENGTH - 60_000 - shift)} ${`${message} `.padEnd(1_000, '-').replace(/-$/, ' ').repeat(copies)}`
    expect(explain(text).errors).toEqual(errors.map((error) => ({ ...error, count: copies })))
  }
})
