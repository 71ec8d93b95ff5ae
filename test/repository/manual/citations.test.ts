/** Links and citations lead somewhere: everything that the repository refers to can be opened. */

import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, join, normalize } from 'node:path/posix'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { isForContributors, linksIn, listAnchors, prose } from './markdown-links.ts'
import { listRepositoryFiles } from '../../kit/repository-files.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
/** These look like paths of the repository, but name a library, a built file or a user's own files. */
const FOREIGN_NAMES = new Set([
  'ipaddr.js',
  'vault.test.ts',
  'scenarios/my-question.yaml',
  'scenarios/a.yaml',
  'scenarios/expected/a.txt',
])

interface Text {
  readonly path: string
  readonly text: string
}

const files = listRepositoryFiles()
const texts: readonly Text[] = files
  .filter((path) => /\.(tsx?|[cm]?js|css|md|yaml|txt|py|go|rb|rs|java)$/.test(path))
  // What an earlier release wrote is never edited.
  .filter((path) => !/^test\/releases\/.+\//.test(path))
  .filter((path) => basename(path) !== basename(import.meta.url))
  .map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }))
const documents = new Map(texts.filter(({ path }) => path.endsWith('.md')).map(({ path, text }) => [path, prose(text)]))

test('every page and anchor that the code cites exists', () => {
  const code = texts.filter(({ path }) => !path.endsWith('.md'))
  const citations = found(code, /(?<![\w./-])((?:docs\/[\w/-]+|(?:\w[\w/-]*\/)?[A-Z\d]+)\.md(?:#[\w-]+)?)/g)
  expect(citations).not.toEqual([])
  expect(
    citations.filter(({ match }) => !leadsSomewhere('README.md', match.replace('node_modules/fourtwelve/', ''))),
  ).toEqual([])
})

test.each([...documents.keys()])('%s has unique anchors, and its links lead somewhere', (path) => {
  const anchors = listAnchors(documents.get(path) ?? '')
  expect(anchors.filter((anchor, at) => anchors.indexOf(anchor) !== at)).toEqual([])
  expect(linksIn(documents.get(path) ?? '').filter((link) => !leadsSomewhere(path, link))).toEqual([])
})

test('every explicit anchor is linked or cited', () => {
  const cited = new Set(found(texts, /#([\w-]+)/g).map(({ match }) => match))
  expect(
    found(texts, /<a id="([\w-]+)"/g).filter(({ place, match }) => place.includes('.md:') && !cited.has(match)),
  ).toEqual([])
})

test('every link by label has a definition, and every definition is used', () => {
  for (const [path, text] of documents) {
    const plain = text.replaceAll(/`[^`]*`/g, '').toLowerCase()
    const defined = [...plain.matchAll(/^\[([^\]]+)\]: /gm)].map(([, label]) => label)
    const used = [...plain.matchAll(/\[([^\]]+)\](?![([]|: http)/g)].map(([, label = '']) =>
      label.replaceAll(/\s+/g, ' '),
    )
    // Generated tables quote lists in YAML, whose brackets are not links.
    if (defined.length > 0 || path.startsWith('docs/vault/')) expect(new Set(used), path).toEqual(new Set(defined))
  }
})

test('every page is listed in a README, or, if it is for contributors, on another page for them', () => {
  const listed = [...documents].flatMap(([path, text]) =>
    linksIn(text)
      .map((link) => join(dirname(path), link))
      .filter((target) => basename(path) === 'README.md' || (isForContributors(path) && isForContributors(target))),
  )
  const pages = [...documents.keys()].filter((path) => path !== 'README.md' && !path.startsWith('.github/'))
  expect(pages.filter((path) => !listed.includes(path))).toEqual([])
})

test('every path of the repository that a page or a comment cites exists', () => {
  const written = texts.map(({ path, text }) => ({
    path,
    text: path.endsWith('.md') ? text : text.replaceAll(/^(?!\s*(?:\/[/*]|\*|#)).*$/gm, ''),
  }))
  const cited = found(written, /(?<![\w./-])((?:packages|test|bench|docs|scenarios|\.ci)\/[\w./*<>-]*[\w/*>])/g)
  expect(cited).not.toEqual([])
  expect(cited.filter(({ match }) => !FOREIGN_NAMES.has(match) && !isInRepository(match))).toEqual([])
})

test('every source file that a page names exists', () => {
  const pages = texts.filter(({ path }) => path.startsWith('docs/') || path.endsWith('/README.md'))
  const named = found(pages, /`(?:\.\.\/)?(\w[\w./*-]*\.(?:tsx?|js)|[\w/-]*src\/[\w/-]*)`/g)
  expect(named).not.toEqual([])
  expect(named.filter(({ match }) => !FOREIGN_NAMES.has(match) && !isInRepository(match))).toEqual([])
})

/** A citation may leave out leading directories, and may have a `*` or a `<placeholder>`. */
function isInRepository(cited: string): boolean {
  if (cited.includes('/dist/')) return existsSync(join(ROOT, cited))
  const path = cited
    .replace(/\/$/, '')
    .replaceAll('.', '\\.')
    .replaceAll(/\*|<\w+>|COMMIT/g, '[^/]*')
  const pattern = new RegExp(`(^|/)${path}($|[/.])`)
  return files.some((file) => pattern.test(file))
}

/** The first group of every match, with its place. */
function found(where: readonly Text[], pattern: RegExp): { readonly place: string; readonly match: string }[] {
  return where.flatMap(({ path, text }) =>
    [...text.matchAll(pattern)].map(({ index, 1: match = '' }) => ({
      place: `${path}:${text.slice(0, index).split('\n').length}`,
      match,
    })),
  )
}

function leadsSomewhere(from: string, link: string): boolean {
  const [file = '', anchor] = link.split('#')
  const path = file === '' ? from : normalize(join(dirname(from), file))
  if (!existsSync(join(ROOT, path))) return false
  return anchor === undefined || !path.endsWith('.md') || listAnchors(documents.get(path) ?? '').includes(anchor)
}
