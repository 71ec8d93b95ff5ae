/** Where the release build reads and writes. */

import { readFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

export const ROOT: string = fileURLToPath(new URL('../../../../', import.meta.url))
export const PACKAGES: string = join(ROOT, 'packages')
export const TO: string = resolve(process.argv[2] ?? join(ROOT, 'release'))

export const withSlashes = (path: string): string => path.replaceAll(sep, '/')
export const compiled = (path: string): string => join(PACKAGES, 'fourtwelve/dist', path)
export const inStart = (name: string): string => join(PACKAGES, 'fourtwelve/build/dist/start', name)

interface Manifest {
  readonly exports: Readonly<Record<string, unknown>>
  readonly files?: readonly string[]
  readonly dependencies?: object
}

export const readManifest = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
