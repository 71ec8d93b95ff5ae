/** Collects the license notices of bundled libraries, for the HTML pages and for the npm package. */

import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'

interface Manifest extends Record<'name' | 'version' | 'license', string> {
  readonly author?: string | { readonly name: string }
}

/**
 * Returns the license notices of the libraries that the bundled `files` belong to. Throws if a library has no license
 * file and no notice can be generated for it.
 */
export function collectLicenses(files: readonly string[]): string {
  const folders = files.flatMap(
    (file) => /^(?!\0).*\/node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(file.replaceAll(sep, '/'))?.[0] ?? [],
  )
  return [...new Set(folders)]
    .toSorted((a, b) => a.localeCompare(b))
    .map((folder) => {
      const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
      const notices = readdirSync(folder).filter((name) => /^(?:licen[cs]e|notice)/i.test(name))
      const text = notices.map((name) => readFileSync(join(folder, name), 'utf8').trim()).join('\n\n')
      return `${manifest.name} ${manifest.version}, ${manifest.license}\n\n${text === '' ? writeNotice(manifest) : text}\n`
    })
    .join(`\n${'-'.repeat(80)}\n\n`)
}

/**
 * Generates the notice for a library that names its license in package.json but has no license file. Only the MIT
 * license is supported.
 */
function writeNotice({ name, license, author }: Manifest): string {
  if (license !== 'MIT' || author === undefined)
    throw new Error(`${name} is bundled, but has no license file: add the terms of ${license} to licenses.ts`)
  const holder = typeof author === 'string' ? author : author.name
  return `The package has no license file. Its package.json names this author and license.\n\nCopyright (c) ${holder}\n\n${MIT_TERMS}`
}

const MIT_TERMS = `Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all
copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE
SOFTWARE.`
