/** Chooses the root token of the cluster on which `grade` or `bench` runs the user's command. */

import { randomUUID } from 'node:crypto'

export const ROOT_TOKEN_HELP: string = 'root token to use (default: root, or a random one with --no-token)'

/**
 * Under `--no-token`, the default is random. A dev server leaves `root` in `~/.vault-token`, so a program that reads
 * that file would otherwise skip its login.
 */
export const chooseRootToken = ({
  rootToken,
  token,
}: {
  readonly rootToken?: string
  readonly token?: boolean
}): string => rootToken ?? (token === false ? randomUUID() : 'root')
