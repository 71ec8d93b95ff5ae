/**
 * Finds lines that report a failure, but are neither a Vault response nor a line of the server's log. They are found by
 * keywords, because clients word their failures in countless ways.
 */

import { countLeading } from '@fourtwelve/protocol'
import { findSource, isAboutVault } from './find-source.ts'
import { findLine, findSourceAt, type Match, type Passage, type Sighting } from './passage.ts'
import { findSubject, SUBJECT_WORDS } from '../catalog/subjects.ts'

const FAILURE =
  /\b(?:fail(?:s|ed|ing|ures?)?|err(?:or)?(?!["']?[:=] ?(?:null|<?nil|""|None))|cannot|can['’]t|could(?: not|n['’]t)|unable|lost|expired|refused|denied|timed out|stuck|no (?:\w+ )?(?:leader|active|quorum)|(?<!(?:if|whether|when|while|until|unless) (?:\w{1,20} ){1,2})(?:is|are) (?:still )?(?:sealed|read[ -]?only)|not (?:be |been )?(?:renewed|unsealed|elected|forwarded))\b|Exception\b|", line \d{1,6}, in \w{0,40}health/i
/**
 * Matches a comment or a shell command. Such lines are skipped, because they can mention a failure without reporting
 * one.
 */
const COMMENT_OR_COMMAND = /^\s?(?:#|\/\/|(?:\S{1,80} ?)?[$#] (?:\w{1,40}=\S{0,200} ){0,4}(?:vault|bao|curl|kubectl) )/
/**
 * Matches the markers that identify a line as an error regardless of its other words, such as `[ERROR]` or `panic:`.
 */
const ERROR_MARK =
  /\b(?:panic|fatal error): |\[(?:ERROR|ERR|FATAL)\]|\blevel"?[=:] ?"?(?:error|fatal)\b|\bOOMKilled\b|Out of memory/
const SIGNS = new RegExp(`${SUBJECT_WORDS.source}|${ERROR_MARK.source}`, 'gi')
/**
 * Matches a line that only introduces an error on the following lines. Either it ends with a colon or `error=`, or
 * "Error making API request" follows before the next log line.
 */
const INTRODUCTION =
  /^[^\n\r]{0,600}(?:(?::|error=) ?(?:[\n\r]|$)|(?:[\n\r](?:(?!\[[A-Z]{3,5} ?\]|level=)[^]){0,120})?Error making API request)/
const INTRODUCTION_REACH = 800

export function readLooseLines(passage: Passage, matches: readonly Match[]): readonly Sighting[] {
  const { text, messages, statuses } = passage
  const sightings: Sighting[] = []
  const mentionsVault = isAboutVault(text)
  let readUpTo = 0
  // Search for topic keywords only if the text mentions Vault. Topics apply only to Vault's messages, and the pattern
  // with all keywords is slow to compile.
  for (const { index: at } of text.matchAll(mentionsVault ? SIGNS : new RegExp(ERROR_MARK, 'g'))) {
    if (at < readUpTo || at < (messages[countLeading(messages, ({ head }) => head <= at) - 1]?.end ?? 0)) continue
    const { start, end } = findLine(passage, at)
    readUpTo = end
    const line = text.slice(start, end)
    if (COMMENT_OR_COMMAND.test(line)) continue
    const overlaps = (parts: readonly { readonly start: number; readonly end: number }[]): boolean =>
      (parts[countLeading(parts, (part) => part.end <= start)]?.start ?? Infinity) < end
    if (INTRODUCTION.test(text.slice(start, start + INTRODUCTION_REACH))) continue
    const isError = ERROR_MARK.test(line) && ![matches, messages, statuses].some(overlaps)
    const subject = mentionsVault && FAILURE.test(line) ? findSubject(line, 'client') : null
    const sighting = { at, status: null, text: line, loose: { isError } }
    if (subject !== null && isVaults(passage, at, line))
      sightings.push({ ...sighting, source: { kind: 'vault' }, subject })
    else if (isError) sightings.push({ ...sighting, source: { kind: 'unclear' }, subject: null })
  }
  return sightings
}

const isVaults = (passage: Passage, at: number, line: string): boolean =>
  (isAboutVault(line) ? findSource({ line, response: line, around: line }) : findSourceAt(passage, at)).kind === 'vault'
