/** Prints the findings of a result for a person, while standard output has JSON or CSV for a program. */

import type { Result } from '@fourtwelve/checker'
import { formatWarning } from '@fourtwelve/text'
import type { Io } from './io.ts'
import { textStyle } from './output.ts'

export function printWarnings({ findings }: Result, { stderr, env }: Io): void {
  const texts = findings.filter(({ severity }) => severity === 'warning' || severity === 'inconclusive')
  for (const line of texts.flatMap(({ text }) => formatWarning(text, textStyle(stderr, env)))) stderr.write(`${line}\n`)
}
