/** Corrects guesses in `lag`. */

import { asObject, formatDuration, micros, parseTypedDuration, type JsonValue } from '@fourtwelve/protocol'
import { MAX_LAG } from '@fourtwelve/runtime-contract'
import { looksLikePercentile } from '../schema/lag-percentiles.ts'
import { looksLikeNode } from '../schema/names.ts'
import { advise, write, type Correction, type Mapping } from './draft.ts'
import { isDuration, isList, isText, pick } from './values.ts'

export function correctLag(file: Mapping): void {
  file.correctValue('lag', (value) =>
    isList(value) && value.length > 0 && value.every(isDuration)
      ? write({ lag: Object.fromEntries(value.map((lag, at) => [`n${at + 1}`, lag])) })
      : undefined,
  )
  correctOneLag(file, 'lag')
  const lag = file.child('lag')
  if (lag === undefined) return
  lag.flatten(['standbys', 'nodes', 'per_node', 'per_standby'], 'lag')
  lag.rename(['standby', 'standbys', 'all', 'others'], 'default')
  lag.correctKeys(['active', 'leader'], () => advise('remove it, because the active node has no lag'))
  for (const key of Object.keys(lag.value)) {
    const number = /^(?:standby|node|replica)[_-]?(\d+)$/.exec(key)?.[1]
    if (number !== undefined) lag.rename([key], `n${number}`)
  }
  for (const key of Object.keys(lag.value)) if (looksLikeNode(key) || key === 'default') correctOneLag(lag, key)
}

function correctOneLag(parent: Mapping, key: string): void {
  parent.correctValue(key, writeDuration)
  const lag = parent.child(key)
  if (lag === undefined) return
  lag.rename(['distribution', 'type', 'kind'], 'dist')
  const percentiles = Object.keys(lag.value).filter(looksLikePercentile)
  if (lag.get('dist') === 'percentiles') return lag.rename(['p50'], 'median')
  if (percentiles.length === 0) return
  lag.correctValue('dist', (dist) =>
    dist === 'lognormal' ? advise('remove `dist`: two percentiles already state a lognormal lag') : undefined,
  )
  if (lag.has('dist')) return
  if (['min', 'p90', 'p99', 'max'].every((name) => lag.has(name)) && lag.get('median', 'p50') !== undefined) {
    lag.rename(['p50'], 'median')
    return lag.report('dist', 'missing: add `dist: percentiles`', { dist: 'percentiles' })
  }
  lag.rename(['median'], 'p50')
  for (const name of percentiles) {
    const right = name
      .toLowerCase()
      .replace(/^p\((.*)\)$/, 'p$1')
      .replace(/^p99(9+)$/, 'p99.$1')
    if (right !== name) lag.rename([name], right)
  }
  lag.correctKeys(['min', 'max', 'mean', 'avg'], () => advise('remove it: two percentiles state the whole lag'))
}

function writeDuration(value: JsonValue, key: string): Correction | undefined {
  const { length } = Object.keys(asObject(value))
  const [min, max, jitter] = ['min', 'max', 'jitter'].map((name) => pick(value, name))
  const usual = pick(value, 'base', 'mean', 'avg', 'median', 'p50', 'value', 'fixed', 'constant')
  if (length === 1 && isDuration(usual)) return write({ [key]: usual })
  if (length !== 2) return undefined
  if (isDuration(min) && isDuration(max)) return write({ [key]: `${min}..${max}` })
  const [middle = null, spread = null] = [usual, jitter].map((time) => (isText(time) ? parseTypedDuration(time) : null))
  if (middle === null || spread === null) return undefined
  const ends = [Math.max(0, middle - spread), middle + spread].map((time) =>
    formatDuration(micros(Math.min(time, MAX_LAG))),
  )
  return write({ [key]: ends.join('..') })
}
