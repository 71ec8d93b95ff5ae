/** `exec` loads tree-sitter only for Terraform, because its WebAssembly costs time and address space. */

import { test } from 'vitest'
import { lacks } from '../../../../test/kit/skip.ts'
import { createUserProject } from './user-project.ts'

const FILES = {
  'watch.cjs': `const fs = require('node:fs'), read = fs.readFileSync
    fs.readFileSync = (path, ...rest) => (/tree-sitter/.test(path) && console.error('LOADED'), read(path, ...rest))`,
  'bin/tofu': '#!/bin/sh\necho ran',
  'plain.sh': 'tofu version',
  'generate.sh': `printf 'terraform {\\n backend "s3" {}\\n}' > main.tf; tofu apply`,
}

test.skipIf(lacks('sh', '-c', 'true')).concurrent.for([
  ['plain.sh', { code: 0, out: 'ran\n', isLoaded: false }],
  ['generate.sh', { code: 4, out: '', isLoaded: true }],
] as const)('without Terraform files, %s ends with %j', async ([script, expected], context) => {
  const { run, at } = createUserProject(context, FILES)
  const variables = { PATH: `${at('bin')}:/usr/bin:/bin`, NODE_OPTIONS: `--require ${at('watch.cjs')}` }
  const { code, out, err } = await run(['exec', '--standbys', '0', '--', 'sh', script], variables)
  context.expect({ code, out, isLoaded: err.includes('LOADED') }, err).toEqual(expected)
})
