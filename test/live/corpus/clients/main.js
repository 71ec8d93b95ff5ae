/**
 * Runs a client of the corpus as a program: `node main.js NAME [RETRIES]`. With RETRIES, the client gives up after that
 * many retries. Its file, if it has one, is `./password`.
 */

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { CLIENTS } from './index.js'

const variation = CLIENTS.find(({ name }) => name === process.argv[2])
if (variation === undefined) throw new Error(`The corpus has no client "${process.argv[2]}"`)

function replaceFile(password) {
  writeFileSync('password.new', password)
  renameSync('password.new', 'password')
}

async function cache(load) {
  if (!existsSync('cache')) writeFileSync('cache', await load())
  return readFileSync('cache', 'utf8')
}

class Program extends variation.Client {
  backOff(retry, ...rest) {
    return retry >= Number(process.argv[3] ?? Infinity) ? null : super.backOff(retry, ...rest)
  }
}

// An earlier run's file must not count as this run's result.
if (variation.output !== undefined) rmSync('password', { force: true })
const deliver = variation.output === undefined ? (password) => console.log(`DB_PASSWORD=${password}`) : replaceFile
const { VAULT_ADDR: url, VAULT_TOKEN: providedToken } = process.env
await new Program({ url, providedToken, deliver, polls: Infinity, cache }).run()
