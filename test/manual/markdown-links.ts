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

/**
 * Checks every Markdown page of the package that is installed in `directory`. Returns `page: target` for each link or
 * picture whose target is not a part of that package. Anchors are left to test/manual/citations.test.ts.
 */
export function findDeadLinks(directory: string): readonly string[] {
  const shipped = new Set(
    readdirSync(directory, { recursive: true, encoding: 'utf8' })
      .map((path) => path.replaceAll('\\', '/'))
      .filter((path) => !path.startsWith('node_modules/')),
  )
  const links = [...shipped]
    .filter((path) => path.endsWith('.md'))
    .flatMap((page) => linksIn(prose(readFileSync(join(directory, page), 'utf8'))).map((target) => ({ page, target })))
  if (links.length === 0) throw new Error(`no page in ${directory} has a link: is the package installed there?`)
  return links
    .filter(({ page, target }) => {
      const file = target.replace(/\/?(#.*)?$/, '')
      return file !== '' && !shipped.has(join(dirname(page), file))
    })
    .map(({ page, target }) => `${page}: ${target}`)
}
