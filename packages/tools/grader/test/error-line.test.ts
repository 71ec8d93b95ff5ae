import { expect, test } from 'vitest'
import { findErrorLine } from '../dist/error-line.js'

const GO_ERROR =
  'Error making API request.\n\nURL: GET http://vault/v1/a\nCode: 403. Errors:\n\n* 1 error occurred:\n\t* permission denied'

test.each([
  [
    'throw new Error(text)\n^\n\nError: 412\n    at job.js:1 {\n  body: { errors: [] }\n}\n\nNode.js v20.20.2',
    'Error: 412',
  ],
  ["if (error) throw 'no luck'\n   ^\nno luck\n(Use `node --trace-uncaught ...`)\n\nNode.js v20.20.2", 'no luck'],
  ['panic: no luck\n\ngoroutine 1 [running]:\nmain.onError()\n\t/job.go:9 +0x1d\nexit status 2', 'panic: no luck'],
  [`read a: ${GO_ERROR}`, 'read a: Code: 403. permission denied'],
  ['Traceback (most recent call last):\n  File "job.py"\n    raise error\nKeyError: 1\ncleaning up', 'KeyError: 1'],
  [
    'Exception in thread "main" A\n\tat a\nCaused by: IOException: reset\n\t... 3 more',
    'Caused by: IOException: reset',
  ],
  ['starting\nno luck\nmake: *** [job] Error 1', 'no luck'],
  ['', null],
])('the error in %j is %j', (output, line) => {
  expect(findErrorLine(output)).toBe(line)
})
