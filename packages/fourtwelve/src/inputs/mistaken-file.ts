/** Notices the name of a real Vault's file where a value belongs, as in `--lag lag.json`. */

import { explainMistake, INPUT_BYTES_MAX } from '@fourtwelve/files'
import { UserError } from '@fourtwelve/text'
import type { Io } from '../terminal/io.ts'

/** Matches the usual names of Vault's files, but no valid lag or address. */
const FILE_NAME = /^(?!https?:).*\.(?:json|hcl|log)$/i

/** If `word` names a file from a real Vault, throws a UserError that says what the file is and what to run. */
export function refuseVaultFile(word: string | undefined, readText: Io['readText']): void {
  if (word === undefined || !FILE_NAME.test(word)) return
  const read = readText(word, INPUT_BYTES_MAX, 'replace')
  const mistake = 'text' in read ? explainMistake(word, read.text) : null
  if (mistake !== null) throw new UserError(mistake)
}
