/** Builds a program with OpenBao's Go client, for benchmarks and for tests. */

import { newFolder } from '@fourtwelve/benchmark/servers/processes'
import type { Snippet } from '@fourtwelve/comparison'
import { execFile } from 'node:child_process'
import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'

const MODULE = new URL('../../../test/real/openbao/go/', import.meta.url)

/**
 * Returns the Go function `newClient(name, cfg)`, which runs the snippets of `name` where `compare` says to put them.
 */
export function writeNewClient(lines: Readonly<Record<string, readonly Snippet[]>>): string {
  const writeCases = (place: string): string =>
    Object.entries(lines)
      .map(([name, snippets]) =>
        [`case "${name}":`, ...snippets.flatMap(({ where, text }) => (where.startsWith(place) ? text : []))].join('\n'),
      )
      .join('\n')
  return `func newClient(name string, cfg *api.Config) *api.Client {
  switch name {
  ${writeCases('Go, between')}
  }
  client, err := api.NewClient(cfg)
  if err != nil { panic(err) }
  switch name {
  ${writeCases('Go, after')}
  }
  return client
}`
}

/** Returns the path of the program. */
export async function buildGoProgram(source: string): Promise<string> {
  const folder = newFolder()
  for (const file of ['go.mod', 'go.sum']) copyFileSync(new URL(file, MODULE), join(folder, file))
  writeFileSync(join(folder, 'main.go'), source)
  await promisify(execFile)('go', ['build', '-C', folder, '-buildvcs=false', '-o', 'program', '.'])
  return join(folder, 'program')
}
