/** The slow tests of the npm package use `findDeadLinks` on real installations. These tests show what it reports. */

import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../kit/folders.ts'
import { findDeadLinks } from './markdown-links.ts'

/** Creates a package whose pages `guide/page.md` and `README.md` have the given texts, and returns its directory. */
function createPackage(page: string, readme = ''): string {
  const project = createFolder('fourtwelve-links-')
  const files = {
    'outside.txt': '',
    [join('package', 'README.md')]: readme,
    'package/index.md': '# Top\n```sh\n# Comment\n```',
    'package/guide/page.md': page,
    'package/guide/chart.svg': '',
    'package/node_modules/other/index.md': '[a dead link of a dependency](missing.md)',
  }
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, path)), { recursive: true })
    writeFileSync(join(project, path), text)
  }
  return join(project, 'package')
}

test('links to shipped files, to anchors and to the web are not dead', () => {
  const page =
    '<a id="here"></a> [a](../index.md#top) ![b](chart.svg) [c](#here) [d](../guide/) [e](https://example.com/x) `[f](code.md)`'
  expect(findDeadLinks(createPackage(page))).toEqual([])
})

test('an index may link to pages for contributors, but to no other missing page', () => {
  const readme = '[a](CONTRIBUTING.md) [b](docs/development/testing.md#ci) [c](bench/src/costs/README.md)'
  expect(findDeadLinks(createPackage('', readme))).toEqual(['README.md: bench/src/costs/README.md'])
})

test.each([
  ['a missing README for users', '[a](../scenarios/README.md)', '../scenarios/README.md'],
  ['a page for contributors', '[a](../CONTRIBUTING.md)', '../CONTRIBUTING.md'],
  ['a missing anchor of the same page', '[a](#top)', '#top'],
  ['a comment that looks like a heading', '[a](../index.md#comment)', '../index.md#comment'],
  ['a source file', '[64 MiB](../src/limits.ts "BYTES_MAX")', '../src/limits.ts'],
  ['a missing page, by label', '[label]: missing.md#top', 'missing.md#top'],
  ['a missing picture', '<img src="missing.png">', 'missing.png'],
  ['a missing picture for the dark theme', '<source srcset="dark.png">', 'dark.png'],
  ['a file outside the package', '[a](../../outside.txt)', '../../outside.txt'],
])('a link to %s is dead', (_, page, target) => {
  expect(findDeadLinks(createPackage(page))).toEqual([`guide/page.md: ${target}`])
})

test('a package without any link is an error, so that an empty installation cannot pass', () => {
  expect(() => findDeadLinks(createPackage(''))).toThrow('is the package installed there?')
})
