/** Finds the rules of docs/vault/ that concern standbys, lag or forwarding, and the rules that a test cites. */

import { basename } from 'node:path/posix'
import { listAnchors, prose } from './manual/markdown-links.ts'

const TOPIC = /standby|secondar|\blag(?:s|ged|ging)?\b|forward|stale|\b412|\b(?:has|have|not) applied/i
/** A rule begins at a heading or at an explicit anchor. An anchor directly above a heading names that heading. */
const RULE_START = /(?=<a id=")|(?<!<\/a>\n)^(?=#+ )/m

/** Lists the rules of a page whose text has a word of `TOPIC`, each as its path and its anchor. */
export const listStandbyRules = (path: string, markdown: string): readonly string[] =>
  prose(markdown)
    .replaceAll(/^\[[^\]]+\]: .*$|(?<=\])\([^)]*\)/gm, '')
    .split(RULE_START)
    .filter((text) => TOPIC.test(text.replaceAll(/\s+/g, ' ')))
    .map((text) => `${path}#${listAnchors(text)[0]}`)

/** The tests of `explain` only check that it prints a link, and the files of releases are recorded outputs. */
const isTestOfRules = (path: string): boolean =>
  /\.test\.ts$|^(?:scenarios|test\/simulated\/rules)\/.*\.yaml$/.test(path) &&
  !/^(?:packages\/tools\/explain|test\/releases)\//.test(path) &&
  !basename(path).includes('explain')

/** Lists the rules that the comments of a test or a scenario cite. A link in an expected output is no citation. */
export const listCitedRules = (path: string, read: (path: string) => string): readonly string[] =>
  isTestOfRules(path)
    ? (read(path).match(/^\s*(?:\/[/*]|\*|#).*$/gm) ?? []).flatMap(
        (comment) => comment.match(/docs\/vault\/\w+\.md#[\w-]+/g) ?? [],
      )
    : []
