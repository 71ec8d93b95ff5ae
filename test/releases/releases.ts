/** The releases, and the files that `record-release.js` saved for each. */

import { main } from 'fourtwelve'
import { readdirSync, readFileSync } from 'node:fs'
import { runCommand } from './surface.js'

export const RELEASES = ['32c340d', 'd0990ee']

export const readReleased = (release: string, name: string) =>
  readFileSync(new URL(`${release}/${name}`, import.meta.url), 'utf8')

/** Runs a command of today's build on the files of a release. */
export function runOnFiles(release: string, line: string | string[], others = {}) {
  const folder = new URL(`${release}/`, import.meta.url)
  const files = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name }) => [name, readFileSync(new URL(name, folder))])
  return runCommand(main, line, { ...Object.fromEntries(files), ...others })
}

/** A field that was null may have any type today. */
export const findMissing = (released: string[], today: string[]) =>
  released.filter((field) => !today.some((each) => each.startsWith(field) && !/[\w-]/.test(each.charAt(field.length))))

/** Such a command takes seconds, so its test is a slow one. */
export const startsThreads = (line: string) => line.includes('--jobs')
