/** Protects the user's token file and Terraform state from the commands that `exec` and `grade` run. */

export { protectFiles } from './protect-files.ts'
