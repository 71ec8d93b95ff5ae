/** What `fourtwelve import` found, as text and as JSON. */

import { describeJob, formatRate, NOT_IN_LOG, type Client, type Imported } from '@fourtwelve/importer'
import type { JsonObject } from '@fourtwelve/protocol'
import { shellQuote, textTable, type Column } from '@fourtwelve/report'
import { count, textWidth, wrapText, type TextStyle } from '@fourtwelve/report/text'

export function describeImport(imported: Imported, output: string | null, style: TextStyle): string {
  const { clients, log, config, probe, replaced, skippedLines, warnings } = imported
  const width = textWidth(style)
  const found = log === null ? 'example jobs' : `${count(clients.length, 'client')} for ${count(log.jobs, 'job')}`
  const lag = probe?.lag ?? null
  const settings = config === null ? [] : listKeys(config.server)
  const facts = [
    imported.dialect === 'openbao' && 'Server: OpenBao. The scenario follows its rules, with dialect: openbao.',
    lag !== null && `Lag: ${typeof lag === 'string' ? lag : Object.entries(lag).flat().join(' ')}, as probed.`,
    probe?.stalls !== undefined && `Stalls: ${probe.stalls}.`,
    config !== null && `Storage: ${config.storage ?? 'not named'}. Settings: ${settings.join(', ') || 'the defaults'}.`,
    config !== null && config.ignored.length > 0 && `Ignored: ${config.ignored.join(', ')}.`,
    replaced.length > 0 && `Played with a stand-in that reads or writes alike: ${replaced.join(', ')}.`,
    log !== null && log.failed > 0 && `Left out: ${count(log.failed, 'failed request')}.`,
    skippedLines > 0 && `Skipped: ${count(skippedLines, 'line')} without a whole audit entry.`,
  ].filter((fact) => fact !== false)
  // An indented line is a command to paste.
  const wrap = (text: string): readonly string[] =>
    text.split(/\n(?= )/).flatMap((part) => (part.startsWith(' ') ? part : wrapText(part.replaceAll('\n', ' '), width)))
  const paragraphs = [
    wrap(`Wrote ${output ?? 'a scenario'} with ${found}.`).map(style.bold),
    log === null ? [] : listClients(clients, style),
    facts.flatMap(wrap),
    ...warnings.map((warning) => wrap(warning).map(style.yellow)),
    log === null ? [] : wrap(NOT_IN_LOG[imported.dialect]),
    output === null
      ? ['Save it with --output mine.yaml. Then:', '  npx fourtwelve compare mine.yaml']
      : ['Next:', `  npx fourtwelve compare ${shellQuote(output)}`],
  ]
  return `${paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n'))).join('\n\n')}\n`
}

const listKeys = (object: JsonObject): readonly string[] =>
  Object.entries(object).flatMap(([key, value]) =>
    key === 'replication' || key === 'listener' || key === 'switches' ? Object.keys(value ?? {}) : key,
  )

const countOthers = ({ others }: Client): number => others.reduce((sum, { starts }) => sum + starts.length, 0)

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
  const { clients, log, config, probe } = imported
  return {
    output,
    dialect: imported.dialect,
    files: imported.files,
    clients: log === null ? [] : clients.map(toClientJson),
    log: log && {
      from: new Date(log.from).toISOString(),
      to: new Date(log.to).toISOString(),
      gap_seconds: Math.round(log.gapTime / 1_000),
      requests: log.requests,
      failed_requests: log.failed,
      jobs: log.jobs,
      skipped_lines: imported.skippedLines,
      missing_logins: log.missingLogins,
      note: NOT_IN_LOG[imported.dialect],
    },
    storage: config?.storage ?? null,
    server: imported.server,
    ignored: config?.ignored ?? [],
    lag: probe?.lag ?? null,
    replaced: imported.replaced,
    warnings: imported.warnings,
    scenario: imported.text,
  }
}

const toClientJson = (client: Client): object => {
  const { name, kind, arrival, others } = client
  return {
    name,
    jobs: kind.starts.length,
    role: kind.role,
    program: kind.program,
    token_type: kind.isBatch ? 'batch' : 'service',
    traits: kind.traits,
    jobs_per_second: Number(arrival.rate.toPrecision(3)),
    burst: arrival.burst,
    peak_per_second: arrival.peak,
    steps: kind.steps.map(({ operation: { action, namespace, mount, key }, pause }) => ({
      action,
      path: [namespace, mount, key].filter(Boolean).join('/'),
      pause_ms: Math.round(pause),
    })),
    stands_for: others.map(({ role, starts }) => ({ role, jobs: starts.length })),
  }
}
