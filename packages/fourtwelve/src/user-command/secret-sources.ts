/** Lists the secrets that the user's command is given, so that they can be masked wherever it prints them. */

import type { ServeConfig } from '@fourtwelve/scenario'
import { listSecrets } from './mask-secrets.ts'

export interface SecretSources {
  readonly given: ServeConfig['given']
  /** The variables that the user's `--setup` command has written to the file `$FOURTWELVE_ENV`. */
  readonly variables: Readonly<Record<string, string>>
  readonly env: Readonly<Record<string, string | undefined>>
  /** The tokens in `~/.vault-token` and OpenBao's token file, which a program may read itself. */
  readonly fileTokens: readonly string[]
}

/** A shorter token, such as the `root` of a dev server, is also an ordinary word of a command. */
const FILE_TOKEN_LENGTH_MIN = 8

/**
 * Returns the data in which a secret is recognized by its name. The shell's variable PWD is left out, because it is a
 * directory, although its name looks like that of a password.
 */
export const listNamedSecrets = ({ given, variables, env, fileTokens }: SecretSources): unknown => [
  given,
  variables,
  { ...env, PWD: undefined },
  { token: fileTokens.filter(({ length }) => length >= FILE_TOKEN_LENGTH_MIN) },
]

/**
 * Any variable from the setup and any field of a stored secret may be sensitive, whatever its name. Mask these values
 * only in the command's output, because one of them may also be a mount name that the rest of a report must show.
 */
export const listUnnamedSecrets = ({ given, variables }: SecretSources): unknown =>
  listSecrets([variables, given.secrets.map(({ fields }) => fields)], () => true).map((secret) => ({ secret }))
