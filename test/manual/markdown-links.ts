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

/** Returns whether a path from the repository's root is a page for contributors, which the package leaves out. */
export const isForContributors = (path: string): boolean =>
  /^(?:CONTRIBUTING\.md$|docs\/development\/|(?:bench|test|packages)\/(?:.*\/)?README\.md$)/.test(path)

/** Lists the files and folders of the package that is installed in `directory`, without its dependencies. */
export const listShipped = (directory: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => !path.startsWith('node_modules/'))

/**
 * Checks every Markdown page of the package that is installed in `directory`. Returns `page: target` for each link or
 * picture whose target is neither a part of that package nor a page for contributors. Anchors are left to
 * test/manual/citations.test.ts.
 */
export function findDeadLinks(directory: string): readonly string[] {
  const shipped = new Set(listShipped(directory))
  const links = [...shipped]
    .filter((path) => path.endsWith('.md'))
    .flatMap((page) => linksIn(prose(readFileSync(join(directory, page), 'utf8'))).map((target) => ({ page, target })))
  if (links.length === 0) throw new Error(`no page in ${directory} has a link: is the package installed there?`)
  return links
    .filter(({ page, target }) => {
      const file = target.replace(/\/?(#.*)?$/, '')
      const path = join(dirname(page), file)
      return file !== '' && !shipped.has(path) && !isForContributors(path)
    })
    .map(({ page, target }) => `${page}: ${target}`)
}
