/** `--dialect`, which is short for `--set dialect=NAME`. */

import { DIALECT_NAMES, type DialectName } from '@fourtwelve/protocol'
import { convertFlag, type Setting } from '@fourtwelve/scenario'
import { InvalidArgumentError, Option } from 'commander'

export interface DialectFlag {
  readonly dialect?: DialectName
}

export const dialectOption = (): Option =>
  new Option('--dialect <name>', 'the server to simulate: vault (default) or openbao').argParser(readDialect)

function readDialect(text: string): DialectName {
  const name = DIALECT_NAMES.find((known) => known === text.toLowerCase())
  if (name === undefined) throw new InvalidArgumentError(`Use one of ${DIALECT_NAMES.join(', ')}.`)
  return name
}

export const withDialect = (dialect: DialectName | undefined, set: readonly Setting[]): readonly Setting[] => [
  ...set,
  ...convertFlag('dialect', dialect),
]
