/**
 * The rows of the table in docs/reference/clients.md: each client as it comes and with our fix, and what `grade`
 * measured.
 */

import type { ClientPreset, ProgramName } from '@fourtwelve/client'
import { SNIPPETS, writeSidecarSnippet } from '@fourtwelve/comparison'
import { listTrials, type GradeReport, type TrialName, type TrialResult } from '@fourtwelve/report'
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { grade } from '../../../packages/tools/grader/test/run-grade.ts'
import {
  AGENT,
  BAO,
  cleanEnvironment,
  GO,
  HVAC,
  JAVA,
  NPM_CLIENTS,
  OPENTOFU,
  PROXY,
  VAULT,
  VAULTRS,
  versionOf,
  type Client,
} from './clients.ts'
import { CONFIG } from './cluster-for-clients.ts'

export interface Row {
  readonly client: Client
  /** As the table names it. */
  readonly setting: string
  readonly environment?: Readonly<Record<string, string>>
  /** Its requests pass through a Vault Proxy with our lines. */
  readonly isProxied?: true
  /** What `compare` plays for it. */
  readonly preset?: ClientPreset
  /** The name by which `compare --client` knows it. */
  readonly program?: ProgramName
}

export const AS_IT_COMES = 'as it comes'

const plain = (client: Client, more: Partial<Row> = {}): Row => ({
  client,
  setting: AS_IT_COMES,
  preset: 'none',
  ...more,
})
const proxied = (client: Client): Row => ({
  client,
  setting: 'through a Proxy',
  isProxied: true,
  preset: 'proxy-retry',
})
const withSetting = (client: Client, setting: string, name: string): Row => ({
  client,
  setting,
  environment: { CLIENT_SETTING: name },
})
const withSnippet = (client: Client, setting: string, lines: string, preset: ClientPreset): Row => ({
  client,
  setting,
  environment: { CLIENT_LINES: lines },
  preset,
})
const withRetries = (client: Client, preset: ClientPreset): Row =>
  withSnippet(client, '`VAULT_MAX_RETRIES=5`', SNIPPETS.envRetry5.text, preset)
const sidecarRows = (client: Client, kind: 'agent' | 'proxy'): readonly Row[] => [
  { client, setting: AS_IT_COMES },
  {
    client,
    setting: '`enforce_consistency`',
    environment: { SIDECAR_SNIPPET: writeSidecarSnippet(kind, 'retry').text },
    preset: `${kind}-retry`,
  },
]

export const ROWS: readonly Row[] = [
  plain(HVAC, { program: 'hvac' }),
  { ...withSetting(HVAC, 'the recipe of its manual', 'retry-recipe'), preset: 'hvac-retry' },
  withSnippet(HVAC, 'our five retries', SNIPPETS.hvacRetry5.text, 'hvac-retry-5'),
  withSnippet(HVAC, 'our `X-Vault-Index` and retries', SNIPPETS.hvacReadYourWrites.text, 'hvac-read-your-writes'),
  proxied(HVAC),
  plain(GO, { preset: 'go', program: 'go' }),
  { ...withSetting(GO, '`&api.Config{}`', 'bare-config'), preset: 'go-no-retry' },
  {
    ...withSetting(GO, '`ReadYourWrites`, five retries', 'read-your-writes-retry-5'),
    preset: 'read-your-writes-retry-5',
  },
  plain(VAULT, { program: 'cli' }),
  withRetries(VAULT, 'go-retry-5'),
  plain(BAO),
  withRetries(BAO, 'go-retry-5'),
  plain(OPENTOFU, { preset: 'read-your-writes', program: 'terraform' }),
  withRetries(OPENTOFU, 'read-your-writes-retry-5'),
  ...sidecarRows(AGENT, 'agent'),
  ...sidecarRows(PROXY, 'proxy'),
  plain(JAVA, { program: 'java' }),
  { ...withSetting(JAVA, '`withRetries(5, 1000)`', 'with-retries'), preset: 'java-retry' },
  proxied(JAVA),
  ...[VAULTRS, ...NPM_CLIENTS].flatMap((client) => [plain(client), proxied(client)]),
  ...NPM_CLIENTS.slice(-1).map((client) => withSetting(client, 'own login, five retries', 'automatic-login')),
]

/** `long-outage` is left out, because it tests what a program does with an error, which no library decides. */
export const TRIALS = listTrials('vault').filter((name) => name !== 'baseline' && name !== 'long-outage')

export const nameRow = ({ client, setting }: Row): string => `${client.name} ${versionOf(client)}, ${setting}`

/** A slow machine needs a while to start some of the clients. */
const TIMEOUT = '5m'

export async function gradeRow(row: Row, only: readonly TrialName[] = []): Promise<GradeReport> {
  const { client, isProxied } = row
  const words = isProxied ? [...PROXY.run, ...client.run] : client.run
  const lines = isProxied ? { SIDECAR_SNIPPET: writeSidecarSnippet('proxy', 'retry').text } : {}
  const flags = ['--config', CONFIG, '--timeout', TIMEOUT, ...only.flatMap((name) => ['--only', name])]
  // A compiled program does not show that it is the user's own.
  if (client === GO) flags.push('--client', 'go')
  const done = { CLIENT_DONE_FILE: join(tmpdir(), `fourtwelve-done-${randomUUID()}`) }
  if (client === AGENT || client === PROXY) flags.push('--until', 'rm "$CLIENT_DONE_FILE"')
  return (
    await grade(flags, words, { ...cleanEnvironment(), CLIENT_TASK: 'job', ...done, ...lines, ...row.environment })
  ).report
}

export interface Measured {
  readonly results: Readonly<Partial<Record<TrialName, TrialResult>>>
  /** Before each retry in `stuck-standby`. */
  readonly waits_ms: readonly number[]
  readonly longest_lag: GradeReport['longest_lag']
}

export const summarize = ({ trials, longest_lag }: GradeReport): Measured => ({
  results: Object.fromEntries(trials.map(({ name, result }) => [name, result])),
  waits_ms: trials.find(({ name }) => name === 'stuck-standby')?.waits_ms ?? [],
  longest_lag,
})

export const GRADES_FILE = fileURLToPath(new URL('grades.json', import.meta.url))

export const readGrades = () => JSON.parse(readFileSync(GRADES_FILE, 'utf8')) as Record<string, Measured>

export function measuredOf(row: Row): Measured {
  const measured = readGrades()[nameRow(row)]
  if (measured === undefined) throw new Error(`grades.json lacks "${nameRow(row)}": see all-grades.long.test.ts`)
  return measured
}
