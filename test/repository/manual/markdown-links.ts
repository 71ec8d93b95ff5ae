/** Finds the links in Markdown pages, for the checks of the manual in the repository and in the installed package. */

import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'

/** Returns the Markdown without its code blocks, in which brackets are not links and `#` does not start a heading. */
export function prose(markdown: string): string {
  return markdown.replaceAll(/^ *(```+|~~~+)[^]*?^ *\1.*$/gm, '')
}

/** Returns the relative targets of `[text](target)`, of `[label]: target` and of pictures. */
export function linksIn(text: string): readonly string[] {
  const links = text.replaceAll(/`[^`\n]*`/g, '').matchAll(/\]\(([^()\s]+)[^()]*\)|^ *\[[^\]]+\]: +(\S+)/gm)
  return [...links, ...text.matchAll(/ src(?:set)?="([^"]+)"/g)]
    .map(([, inline, defined]) => inline ?? defined ?? '')
    .filter((target) => !/^[a-z][a-z+.-]*:/i.test(target))
}

/** Lists a page's explicit anchors, and those that GitHub makes of its headings. A repeated heading gets `-1`. */
export function listAnchors(text: string): readonly string[] {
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

/** The package ships these READMEs, because users need their methods to judge the published figures. */
const METHODS = new Set(['bench/src/accuracy/README.md', 'bench/src/costs/README.md'])
/** These pages also lead a reader of the repository to the pages for contributors. */
const INDEXES = new Set(['README.md', 'docs/README.md'])

/** Returns whether a path from the repository's root is a page for contributors, which the package leaves out. */
export const isForContributors = (path: string): boolean =>
  !METHODS.has(path) &&
  /^(?:CONTRIBUTING\.md$|docs\/development\/|(?:bench|test|packages)\/(?:.*\/)?README\.md$)/.test(path)

/** Lists the files and folders of the package that is installed in `directory`, without its dependencies. */
export const listShipped = (directory: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => !path.startsWith('node_modules/'))

/**
 * Checks every Markdown page of the package that is installed in `directory`. Returns `page: target` for each link or
 * picture whose file or anchor the package lacks. Only the two indexes may link to pages for contributors.
 */
export function findDeadLinks(directory: string): readonly string[] {
  const shipped = new Set(listShipped(directory))
  const pages = new Map(
    [...shipped]
      .filter((path) => path.endsWith('.md'))
      .map((page) => [page, prose(readFileSync(join(directory, page), 'utf8'))]),
  )
  const links = [...pages].flatMap(([page, text]) => linksIn(text).map((target) => ({ page, target })))
  if (links.length === 0) throw new Error(`no page in ${directory} has a link: is the package installed there?`)
  return links
    .filter(({ page, target }) => {
      const [file = '', anchor] = target.split('#')
      const path = file === '' ? page : join(dirname(page), file.replace(/\/$/, ''))
      if (!shipped.has(path)) return !(INDEXES.has(page) && isForContributors(path))
      const text = pages.get(path)
      return anchor !== undefined && text !== undefined && !listAnchors(text).includes(anchor)
    })
    .map(({ page, target }) => `${page}: ${target}`)
}
