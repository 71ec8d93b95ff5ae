/** Links and citations lead somewhere: everything that the repository refers to can be opened. */

import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, join, normalize } from 'node:path'
import { expect, test } from 'vitest'

const ROOT = new URL('..', import.meta.url).pathname
const RULES = 'docs/'

interface Text {
  readonly path: string
  readonly text: string
}

const texts: readonly Text[] = execFileSync('git', ['ls-files'], { cwd: ROOT, encoding: 'utf8' })
  .split('\n')
  .filter((path) => /\.(ts|js|mjs|md|yaml|txt|py|go|rs|java)$/.test(path) && existsSync(join(ROOT, path)))
  .filter((path) => basename(path) !== basename(import.meta.url))
  .map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }))
const documents = new Map(texts.filter(({ path }) => path.endsWith('.md')).map(({ path, text }) => [path, prose(text)]))

test('every citation of a rule of Vault names one that is written down', () => {
  for (const file of ['BEHAVIOR.md', '412.md']) {
    const rules = [...documents.keys()].filter((path) => path.startsWith(RULES)).flatMap(anchorsOf)
    const citations = found(texts, new RegExp(`\\b${file}#([\\w-]*)`, 'g'))
    expect(citations).not.toEqual([])
    expect(citations.filter(({ match }) => !rules.includes(match))).toEqual([])
  }
})

test.each([...documents.keys()])('%s has unique anchors, and its links lead somewhere', (path) => {
  const anchors = anchorsOf(path)
  expect(anchors.filter((anchor, at) => anchors.indexOf(anchor) !== at)).toEqual([])
  expect(linksIn(documents.get(path) ?? '').filter((link) => !leadsSomewhere(path, link))).toEqual([])
})

/** The first group of every match, with its place. */
function found(where: readonly Text[], pattern: RegExp): { readonly place: string; readonly match: string }[] {
  return where.flatMap(({ path, text }) =>
    [...text.matchAll(pattern)].map(({ index, 1: match = '' }) => ({
      place: `${path}:${text.slice(0, index).split('\n').length}`,
      match,
    })),
  )
}

/** Markdown without its code, in which brackets are no links and `#` is no heading. */
function prose(markdown: string): string {
  return markdown.replaceAll(/^ *(```+|~~~+)[^]*?^ *\1.*$/gm, '')
}

/** Explicit anchors, and those that GitHub makes of headings: the second of the same name gets `-1`. */
function anchorsOf(path: string): readonly string[] {
  const text = documents.get(path) ?? ''
  const explicit = [...text.matchAll(/<a id="([^"]*)"/g)].map(([, id = '']) => id)
  const seen = new Map<string, number>()
  const headings = [...text.matchAll(/^#{1,6} +(.+)$/gm)].map(([, heading = '']) => {
    const slug = slugOf(heading)
    const times = seen.get(slug) ?? 0
    seen.set(slug, times + 1)
    return times === 0 ? slug : `${slug}-${times}`
  })
  return [...explicit, ...headings.filter((slug) => !explicit.includes(slug))]
}

function slugOf(heading: string): string {
  return heading
    .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\p{M}_ -]/gu, '')
    .replaceAll(' ', '-')
}

/** Targets inside the repository, of `[text](target)` and of `[label]: target`. */
function linksIn(text: string): readonly string[] {
  const links = text.replaceAll(/`[^`\n]*`/g, '').matchAll(/\]\(([^()\s]+)[^()]*\)|^ *\[[^\]]+\]: +(\S+)/gm)
  return [...links]
    .map(([, inline, defined]) => inline ?? defined ?? '')
    .filter((target) => !/^[a-z][a-z+.-]*:/i.test(target))
}

function leadsSomewhere(from: string, link: string): boolean {
  const [file = '', anchor] = link.split('#')
  const path = file === '' ? from : normalize(join(dirname(from), file))
  if (!existsSync(join(ROOT, path))) return false
  return anchor === undefined || !path.endsWith('.md') || anchorsOf(path).includes(anchor)
}
