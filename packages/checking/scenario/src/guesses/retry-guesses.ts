/** Corrects the ways in which other libraries and tools state retries. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { formatDuration, isJsonObject, seconds, type JsonValue } from '@fourtwelve/protocol'
import { advise, renameTo, write, type Correction, type Mapping } from './draft.ts'
import { isCount, isDuration, isList, isText } from './values.ts'

/** `sender` is a client or a request. */
export function correctRetry(sender: Mapping): void {
  sender.correctKeys(['retries', 'max_retries', 'backoff', 'retry_policy'], (value) =>
    isJsonObject(value) ? renameTo('retry', value) : readShortRetry(value),
  )
  sender.correctValue('retry', readShortRetry)
  sender.correctValue('mitigation', (value) =>
    value === 'retry' || value === 'retries'
      ? write({ retry: { max: 3, min: '100ms' } }, ', with your own values')
      : undefined,
  )
  const retry = sender.child('retry')
  if (retry !== undefined) correctKeys(retry)
}

function readShortRetry(value: JsonValue): Correction | undefined {
  if (isCount(value)) return write({ retry: { max: value } })
  if (typeof value === 'boolean') return write({ retry: { max: value ? 3 : 0 } })
  if (isList(value) && value.every(isDuration)) return write({ retry: { waits: value } })
  return isText(value) && Object.hasOwn(CLIENT_PRESETS, value) ? write({ mitigation: value }) : undefined
}

const WAIT_KEYS = ['wait', 'delay', 'delays', 'interval', 'intervals', 'backoff', 'sleep', 'schedule', 'every']
const FIRST_WAIT_KEYS = ['initial', 'base', 'first', 'start'].flatMap((word) => [
  word,
  ...['wait', 'delay', 'interval', 'backoff'].map((noun) => `${word}_${noun}`),
])

function correctKeys(retry: Mapping): void {
  retry.child('backoff')?.rename(['max'], 'max_wait', isDuration)
  retry.flatten(['backoff'], 'retry')
  retry.correctValue('max', (value) => (isDuration(value) ? write({ max_wait: value }) : undefined))
  retry.correctKeys(['retries', 'max_retries', 'times', 'count', 'total', 'limit'], (max) => write({ max }))
  retry.correctKeys(['attempts', 'max_attempts', 'tries'], (value) =>
    isCount(value) && value > 0 ? write({ max: value - 1 }, ', which does not count the first attempt') : undefined,
  )
  retry.correctKeys([...WAIT_KEYS, ...FIRST_WAIT_KEYS, 'min_delay'], (value) => {
    if (isList(value)) return write({ waits: value })
    return isDuration(value) ? write({ min: value }) : undefined
  })
  retry.correctValue('waits', (value) =>
    isText(value) ? write({ waits: value.split(',').map((wait) => wait.trim()) }) : undefined,
  )
  retry.correctKeys(['multiplier', 'multiply', 'growth'], (factor) => write({ factor }))
  // In urllib3, `backoff_factor` is the first wait in seconds, and the waits always double.
  retry.correctKeys(['backoff_factor', 'backoff'], (value) => {
    if (typeof value !== 'number' || !(value >= 0 && value <= 3600)) return undefined
    return write(value > 1 || retry.has('min') ? { factor: value } : { min: formatDuration(seconds(value)), factor: 2 })
  })
  retry.correctKeys(['backoff', 'strategy', 'type', 'kind', 'exponential'], (value) => {
    if (retry.has('factor') || retry.has('waits')) return advise('remove it, because the waits are already stated')
    if (value === 'exponential' || value === true) return write({ factor: 2 })
    if (value === 'constant' || value === 'fixed') return write({ factor: 1 })
    return advise('list the waits instead, as in `waits: [50ms, 100ms, 150ms]`')
  })
  retry.correctKeys(['cap', 'max_delay', 'max_backoff', 'max_interval', 'backoff_max'], (value) =>
    write({ max_wait: value }),
  )
  retry.correctKeys(['jitter'], () => advise('remove it: only the formula of a preset or a program has jitter'))
  retry.correctKeys(['timeout', 'deadline', 'budget', 'for'], () =>
    advise('state the number of retries instead, as in `max: 10`'),
  )
  retry.correctKeys(['status', 'statuses', 'status_codes', 'codes', 'retry_on', 'status_forcelist', 'when'], (value) =>
    write({ on: readStatuses(value) }),
  )
  retry.correctValue('on', (value) =>
    isList(value) && !value.some(isStatusWord) ? undefined : write({ on: readStatuses(value) }),
  )
}

const STATUS_WORD = /^(?:\d{3}|5xx|timeout|lost|network|connection.*|no.response)$/i
const isStatusWord = (value: JsonValue): value is string => isText(value) && STATUS_WORD.test(value)

const readStatuses = (value: JsonValue): readonly JsonValue[] =>
  (isList(value) ? value : [value]).flatMap((status): readonly JsonValue[] => {
    if (!isStatusWord(status)) return [status]
    return /^5xx$/i.test(status) ? [500, 502, 503, 504] : [Number(status) || 0]
  })
