/** Reads the root token from the environment variables that `vault server -dev` and `bao server -dev` use. */

import { validateChoices } from '@fourtwelve/test-cluster/preflight'
import type { Io } from '../../terminal/io.ts'
import type { ServePlan } from '../../cluster/plan.ts'

const VARIABLES = ['VAULT_DEV_ROOT_TOKEN_ID', 'BAO_DEV_ROOT_TOKEN_ID']

/** An invalid token in the environment causes only a warning, because the variable may be meant for another program. */
export function readDevRootToken({ flags, served }: ServePlan, { env, stderr }: Io): string | undefined {
  if (flags.rootToken !== undefined || flags.uninitialized === true) return undefined
  const variables = served.config.dialect === 'openbao' ? VARIABLES.toReversed() : VARIABLES
  const variable = variables.find((name) => (env[name] ?? '') !== '')
  if (variable === undefined) return undefined
  const [problem] = validateChoices({ rootToken: env[variable] }, () => variable)
  if (problem === undefined) return env[variable]
  stderr.write(`fourtwelve: warning: ${problem}, so it is ignored\n`)
  return undefined
}
