/**
 * Finds the cause of a failed trial, and the advice and code snippet that fix it. Most snippets are the ones that
 * `compare` prints.
 */

import { CLIENT_LINES, PROGRAMS, type ProgramName, type Trouble } from '@fourtwelve/client'
import { writeSidecarLines } from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'
import type { FailureCause, GradeFix, TrialName } from '@fourtwelve/report'
import { CERTIFICATE_PROXY, GO_REDIRECTS } from './snippets.ts'
import type { Verdict } from './trials/trial.ts'
import { isHammering } from './trials/verdicts.ts'

type Headings = Readonly<Record<FailureCause, Pick<GradeFix, 'title' | 'note'>>>

const HEADINGS: Headings = {
  'no-retry': {
    title: 'Retry 412, 429, 5xx and broken connections, with growing waits',
    note: 'Retry for 20 s or more, with one token. After a 5xx, a write may run twice.',
  },
  'no-wait': { title: 'Wait longer before each retry, and give up in the end', note: null },
  'no-index': { title: 'Send the X-Vault-Index of a write with later requests', note: 'Retry them after a 412.' },
  'new-token-per-retry': {
    title: 'Keep the same token when you retry',
    note: 'A lagging standby rejects each new token in turn.',
  },
  'new-index-per-retry': {
    title: 'Retry only the request that got the 412',
    note: 'Each repeated write returns a newer index, which a lagging standby lacks in turn.',
  },
  'repeated-login': {
    title: 'Do not repeat a login after a 400 or a 403',
    note: 'By default, the fifth attempt locks a user or an AppRole for 15 minutes.',
  },
  'different-effect': {
    title: 'Leave the same result after a retry as without one',
    note: 'Use the response of the retry, and do not repeat a step that has succeeded.',
  },
  'blanked-secret': { title: 'Keep the last good secret when a request fails', note: null },
  'repeated-write': {
    title: 'Make a write safe to repeat after a broken connection',
    note: 'The write may have been executed. Send the same data again, or check first whether it is there.',
  },
  'redirect-not-followed': {
    title: 'Follow or retry a 307, also a second one',
    note: 'A 307 is not a success: Vault has not executed the request.',
  },
}

const OPENBAO_HEADINGS: Headings = {
  ...HEADINGS,
  'no-retry': { ...HEADINGS['no-retry'], title: 'Retry 429, 5xx and broken connections, with growing waits' },
  'no-index': {
    title: 'Send the highest X-Vault-Index so far with each request',
    note: 'Add X-Vault-Inconsistent: forward-active-node.',
  },
}

export function findCause(trial: TrialName, { cause, met }: Verdict, dialect: DialectName): FailureCause {
  if (trial === 'bad-login') return 'repeated-login'
  if (met.some(isHammering)) return 'no-wait'
  if (trial === 'redirect') return 'redirect-not-followed'
  const lacksToken = dialect === 'openbao' && trial === 'new-token' && met.some(({ isWrong }) => isWrong)
  return cause ?? (lacksToken ? 'no-index' : 'no-retry')
}

interface Remedy {
  readonly advice: string
  readonly trouble: Trouble | null
  /**
   * Whether a Vault Proxy can provide this fix. If so, a Proxy is recommended when there is no snippet for the client.
   */
  readonly isDoneByProxy: boolean
}

const RETRY_412 = 'Repeat a request after a 412, with the same token and growing waits.'
const RETRY_5XX: Remedy = {
  advice: 'Repeat a request after a 5xx, with growing waits. A write may then be executed twice.',
  trouble: 'outage',
  isDoneByProxy: true,
}

type Remedies = Readonly<Record<Exclude<TrialName, 'baseline'>, Remedy>>

const REMEDIES: Remedies = {
  'new-token': { advice: RETRY_412, trouble: 'new-token', isDoneByProxy: true },
  'long-lag': { advice: RETRY_412, trouble: 'long-lag', isDoneByProxy: true },
  'own-write': {
    advice: 'Send the X-Vault-Index of a write with later requests, and repeat them after a 412.',
    trouble: 'own-write',
    isDoneByProxy: true,
  },
  'step-down': RETRY_5XX,
  crash: {
    ...RETRY_5XX,
    advice: 'Repeat a request after a 5xx, with growing waits, for 20 s or more. A write may then be executed twice.',
  },
  'rate-limit': { ...RETRY_5XX, advice: 'Repeat a request after a 429, with growing waits.' },
  overload: { ...RETRY_5XX, advice: 'Repeat a request after a 503, with growing waits.' },
  'stuck-standby': {
    advice: 'Wait longer before each retry, and give up in the end.',
    trouble: 'long-lag',
    isDoneByProxy: false,
  },
  'bad-login': { advice: 'Do not repeat a login after a 400 or a 403.', trouble: 'bad-login', isDoneByProxy: false },
  'lost-response': {
    advice:
      'Repeat a request after a broken connection. The write may have been executed, so it must be safe to repeat.',
    trouble: 'outage',
    isDoneByProxy: false,
  },
  redirect: {
    advice: 'Follow each 307 with the same method, body and token, or repeat the request. Never take it for a success.',
    trouble: null,
    isDoneByProxy: false,
  },
}

/**
 * Creates a remedy for OpenBao. It never recommends a proxy, because `bao agent` and `bao proxy` do not track the
 * index.
 */
const advise = (advice: string, trouble: Trouble | null = null): Remedy => ({ advice, trouble, isDoneByProxy: false })

const OPENBAO_REMEDIES: Remedies = {
  'new-token': advise(
    'Send the X-Vault-Index of the login, with X-Vault-Inconsistent: forward-active-node. In a script, use "bao read" and "bao write" in place of "bao kv".',
    'new-token',
  ),
  'long-lag': advise(
    'Let the standby forward, with X-Vault-Inconsistent: forward-active-node, or repeat a request more often after a 429.',
    'long-lag',
  ),
  'own-write': advise(
    'Send the highest X-Vault-Index so far, with X-Vault-Inconsistent: forward-active-node. Goroutines must not share a Go client. A program that cannot send it needs the active node.',
    'new-token',
  ),
  'step-down': advise(REMEDIES['step-down'].advice, 'outage'),
  crash: advise(REMEDIES.crash.advice, 'outage'),
  'rate-limit': advise(REMEDIES['rate-limit'].advice, 'outage'),
  overload: advise(REMEDIES.overload.advice, 'outage'),
  'stuck-standby': advise('Wait for Retry-After before each retry, and give up in the end.'),
  'bad-login': advise(REMEDIES['bad-login'].advice),
  'lost-response': REMEDIES['lost-response'],
  redirect: REMEDIES.redirect,
}

/**
 * Returns the advice and the snippet that fix a failed trial, or null for `baseline`.
 *
 * `failed` lists all trials that the client has failed. On Vault, if it includes `own-write`, the snippet that sends
 * X-Vault-Index is also used for the other trials, because that snippet retries as well.
 */
export function findFix(
  trial: TrialName,
  cause: FailureCause,
  client: ProgramName,
  failed: readonly TrialName[],
  dialect: DialectName,
  hasCertificateLogin: boolean,
): GradeFix | null {
  if (trial === 'baseline') return null
  const { advice, trouble, isDoneByProxy } = (dialect === 'openbao' ? OPENBAO_REMEDIES : REMEDIES)[trial]
  const heading = { cause, by_proxy: false, ...(dialect === 'openbao' ? OPENBAO_HEADINGS : HEADINGS)[cause] }
  if (trial === 'redirect') return { ...heading, advice, lines: client === 'go' ? GO_REDIRECTS : null }
  // These causes are bugs in the program's own logic, which neither more retries nor a Proxy can fix, so there is no
  // snippet.
  if (cause === 'different-effect' || cause === 'repeated-write' || cause === 'new-index-per-retry')
    return { ...heading, advice: `${heading.title}. ${heading.note}`, lines: null }
  const { lines, best, fixes = [], baoFixes, proxyFix } = PROGRAMS[client]
  const retry = failed.includes('own-write') ? (best?.index ?? best?.retry) : best?.retry
  const preset = trouble === 'own-write' ? best?.index : trouble && fixes.includes(trouble) ? retry : undefined
  const name = dialect === 'openbao' ? trouble && baoFixes?.[trouble] : preset && lines[preset]?.[0]
  if (name) return { ...heading, advice, lines: CLIENT_LINES[name] }
  if (!isDoneByProxy) return { ...heading, advice, lines: null }
  if (hasCertificateLogin) {
    const proxy =
      'Or let a Vault Proxy do it. The Proxy needs the certificate, and every local process can then log in through it.'
    return { ...heading, advice: `${advice} ${proxy}`, lines: CERTIFICATE_PROXY, by_proxy: true }
  }
  if (proxyFix !== undefined)
    return { ...heading, advice: `${advice} ${proxyFix.advice}`, lines: CLIENT_LINES[proxyFix.lines], by_proxy: true }
  const unknown = client === 'other' ? ' To see the code for a known client, name it with --client.' : ''
  return {
    ...heading,
    advice: `${advice} Or let a Vault Proxy do it.${unknown}`,
    lines: writeSidecarLines('proxy', 'retry'),
    by_proxy: true,
  }
}
