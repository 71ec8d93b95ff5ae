/** Protects the user's token file, Terraform state and Agent's files from the commands that fourtwelve runs. */

export { protectFiles } from './protect-files.ts'
export { readFileTokens } from './vault-files.ts'
