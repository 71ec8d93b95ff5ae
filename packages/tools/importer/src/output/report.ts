/** What `fourtwelve import` found, in the detail of `--verbose` and as JSON. */

import { sumBy, type JsonObject } from '@fourtwelve/protocol'
import { JOB_TERM, count, textWidth, wrapText, type Section, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import type { Imported } from '../import-files.ts'
import { describeJob, type Client } from '../jobs/clients.ts'
import { describeHandOver, formatPath, listHandOvers } from '../jobs/hand-overs.ts'
import { countStale, type Observed } from '../reads/observed.ts'
import { formatRate } from '../scenario/write-client.ts'
import { describeCoverage, NOT_IN_LOG } from '../scenario/write-scenario.ts'
import { describeLagErrors, toLagErrorsJson, toSilentJson } from './lag-errors.ts'

export function describeDetails(imported: Imported, style: TextStyle): readonly Section[] {
  const { clients, log, config, replaced, madeUp } = imported
  const width = textWidth(style)
  const facts = [
    imported.dialect === 'openbao' && 'Server: OpenBao. The scenario follows its rules, with dialect: openbao.',
    config !== null && config.ignored.length > 0 && `Ignored: ${config.ignored.join(', ')}.`,
    replaced.length > 0 &&
      `These are not simulated, so similar reads and writes stand in for them: ${replaced.join(', ')}.`,
    madeUp.length > 0 && `These clients were added to send the writes that other clients read: ${madeUp.join(', ')}.`,
    log !== null &&
      log.forwarded > 0 &&
      `Counted once: ${count(log.forwarded, 'request')} that a standby forwarded to the active node.`,
    log !== null && describeCoverage(imported.coverage),
    log !== null && log.failed > 0 && `They include ${count(log.failed, 'failed request')} (${listFailures(log)}).`,
  ].filter((fact) => fact !== false)
  const wrap = (text: string): Section => wrapText(text, width)
  const isObserved = log !== null && log.observed.reads > 0
  const handOvers = listHandOvers(clients).map(describeHandOver)
  const more = handOvers.length - HAND_OVERS_SHOWN_MAX
  return [
    ...describeLagErrors(imported, style),
    isObserved ? wrap(`${describeObserved(log.observed)} ${describeScope(log)}`).map(style.bold) : [],
    listStaleClients(clients, style),
    wrap(JOB_TERM).map(style.dim),
    log === null ? [] : listClients(clients, style),
    handOvers.length === 0
      ? []
      : [
          ...wrap('Hand-overs, in which a job needs what another has just written:'),
          ...[...handOvers.slice(0, HAND_OVERS_SHOWN_MAX), ...(more > 0 ? [`--json has ${more} more.`] : [])].flatMap(
            (text) => wrapText(text, width - 2).map((line, at) => `${at === 0 ? '-' : ' '} ${line}`),
          ),
        ],
    log === null || isObserved ? [] : wrap(CANNOT_TELL),
    facts.flatMap(wrap),
  ]
}

type Log = NonNullable<Imported['log']>

const HAND_OVERS_SHOWN_MAX = 10

const CANNOT_TELL =
  'The log cannot tell whether reads were stale, because no version number of KV version 2 shows that.'

function describeObserved({ reads, oldReads, missingReads }: Observed): string {
  const all = `${count(reads, 'read')} of KV version 2`
  if (oldReads + missingReads === 0) return `The log shows no stale read among its ${all}.`
  const parts = [
    ...(oldReads === 0 ? [] : [`${oldReads} got an old version`]),
    ...(missingReads === 0 ? [] : [`${missingReads} found nothing (404) after a write`]),
  ]
  return `The log shows ${count(oldReads + missingReads, 'stale read')} among its ${all}: ${parts.join(', and ')}.`
}

const describeScope = ({ observed, hasStandby }: Log): string =>
  countStale(observed) > 0
    ? 'It cannot show whether other reads were stale.'
    : `It cannot show whether other reads were stale${hasStandby ? '' : ', or those on a standby whose log is not among these files'}.`

const STALE_COLUMNS: readonly Column[] = [
  { title: 'client', align: 'left' },
  { title: 'reads', align: 'right' },
  { title: 'old', align: 'right' },
  { title: 'missing', align: 'right' },
]

function listStaleClients(clients: readonly Client[], style: TextStyle): readonly string[] {
  const rows = clients
    .filter(({ observed }) => countStale(observed) > 0)
    .toSorted((a, b) => countStale(b.observed) - countStale(a.observed))
    .map(({ name, observed: { reads, oldReads, missingReads } }) => ({
      cells: [name, reads, oldReads, missingReads].map((text) => ({ text: String(text) })),
    }))
  return rows.length === 0 ? [] : textTable(STALE_COLUMNS, rows, { style })
}

export function describeLag(lag: NonNullable<Imported['lag']>): string {
  const longest = typeof lag !== 'string' && 'max' in lag ? `, at worst ${lag['max']}` : ''
  const text =
    typeof lag === 'string' ? lag : 'median' in lag ? `about ${lag['median']}${longest}` : Object.values(lag).join(' ')
  return text.replace('..', ' to ').replaceAll(/(?<=\d)(?=m?s\b)/g, ' ')
}

const listFailures = ({ failures }: Log): string =>
  Object.entries(failures)
    .map(([failure, requests]) => `${failure}: ${requests}`)
    .join(', ')

export const describeSettings = ({ server }: NonNullable<Imported['config']>): string =>
  listKeys(server).join(', ') || 'the defaults'

const listKeys = (object: JsonObject): readonly string[] =>
  Object.entries(object).flatMap(([key, value]) =>
    key === 'replication' || key === 'listener' || key === 'switches' ? Object.keys(value ?? {}) : key,
  )

const countOthers = ({ others }: Client): number => sumBy(others, ({ starts }) => starts.length)

const COLUMNS: readonly Column[] = [
  { title: 'client', align: 'left' },
  { title: 'jobs', align: 'right' },
  { title: 'rate', align: 'right' },
  { title: 'steps', align: 'left' },
]

function listClients(clients: readonly Client[], style: TextStyle): readonly string[] {
  const rows = clients.map((client) => ({
    cells: [
      client.name,
      `${client.kind.starts.length}${client.others.length === 0 ? '' : `+${countOthers(client)}`}`,
      formatRate(client.arrival.rate),
      describeJob(client.kind),
    ].map((text) => ({ text })),
  }))
  return textTable(COLUMNS, rows, { style })
}

export function toImportJson(imported: Imported, output: string | null): object {
  const { clients, log, config, lag } = imported
  return {
    output,
    dialect: imported.dialect,
    files: imported.files,
    clients: log === null ? [] : clients.map(toClientJson),
    hand_overs: listHandOvers(clients).map(({ writer, reader, client, write, read, jobs, gap, isSimulated }) => ({
      writer,
      reader,
      client,
      write_path: formatPath(write),
      read_path: formatPath(read),
      jobs,
      median_gap_ms: Math.round(gap),
      played: isSimulated,
    })),
    added_clients: imported.madeUp,
    log: log && {
      from: new Date(log.from).toISOString(),
      to: new Date(log.to).toISOString(),
      gap_seconds: Math.round(log.gapTime / 1_000),
      requests: log.requests,
      simulated_requests: imported.coverage.simulated,
      replaced_requests: imported.coverage.replaced,
      left_out_requests: imported.coverage.leftOut,
      ...(imported.lagCount && toLagErrorsJson(imported.lagCount)),
      silent_request_kinds: toSilentJson(imported),
      failed_requests: log.failed,
      failures: log.failures,
      forwarded_requests: log.forwarded,
      observed: toObservedJson(log.observed),
      jobs: log.jobs,
      skipped_lines: imported.skippedLines,
      missing_logins: log.missingLogins,
      note: NOT_IN_LOG[imported.dialect],
    },
    access_log: imported.accessLog,
    storage: config?.storage ?? null,
    server: imported.server,
    ignored: config?.ignored ?? [],
    lag,
    replaced: imported.replaced,
    warnings: imported.warnings,
    scenario: imported.text,
  }
}

const toObservedJson = ({ reads, oldReads, missingReads }: Observed): object | null =>
  reads === 0 ? null : { old_reads: oldReads, missing_reads: missingReads }

const toClientJson = (client: Client): object => {
  const { name, kind, arrival, others, pauses, observed } = client
  return {
    name,
    jobs: kind.starts.length,
    observed: toObservedJson(observed),
    role: kind.role,
    program: kind.program,
    token_type: kind.isBatch ? 'batch' : 'service',
    traits: kind.traits,
    jobs_per_second: Number(arrival.rate.toPrecision(3)),
    burst: arrival.burst,
    peak_per_second: arrival.peak,
    steps: kind.steps.map(({ operation }, at) => ({
      action: operation.action,
      path: formatPath(operation),
      pause_ms: Math.round(Math.min(...(pauses[at] ?? [0]))),
      pauses_ms: pauses[at]?.map(Math.round),
    })),
    stands_for: others.map(({ role, starts }) => ({ role, jobs: starts.length })),
  }
}
