/** The state of the playground in its address: `#dialect=openbao&lag=1.5s&with=fail&job=44&at=0.0s&scenario=eJx...`. */

import { USUAL_SCALE } from '../lag/lag-scale.ts'
import { listAnswers, type AnswerKey } from '../simulator/answers.ts'

export interface UrlState {
  /** The lag in milliseconds. */
  readonly lag: number
  readonly answer: AnswerKey
  /** The number of the selected job, from 1. With 0, the page selects the first job with the worst outcome. */
  readonly job: number
  /** The time cursor, in whole milliseconds since the job began. Null puts it at the job's first problem. */
  readonly at: number | null
  /** The scenario as scenario-link.ts encodes it, or null for the default workload. */
  readonly scenario: string | null
  /** The dialect is absent for Vault. */
  readonly dialect?: 'openbao' | undefined
}

const JOBS = 100
const OWN_JOBS_MAX = 100_000

/** At a lag outside the default scale, the job is chosen again, because the page's initial job may succeed there. */
const firstJob = (state: Pick<UrlState, 'scenario' | 'dialect' | 'lag'>, initial: UrlState): number =>
  state.scenario === null && state.dialect === undefined && USUAL_SCALE.lags.includes(state.lag) ? initial.job : 0

/** Returns the URL hash for a state, without the values that are defaults. */
export function formatState(state: UrlState, initial: UrlState): string {
  const parts = [
    state.dialect === undefined ? '' : `dialect=${state.dialect}`,
    state.lag === initial.lag ? '' : `lag=${formatSeconds(state.lag)}`,
    state.answer === initial.answer ? '' : `with=${state.answer}`,
    state.job === firstJob(state, initial) ? '' : `job=${state.job}`,
    state.at === null ? '' : `at=${formatSeconds(state.at)}`,
    state.scenario === null ? '' : `scenario=${state.scenario}`,
  ].filter((part) => part !== '')
  return parts.length === 0 ? '' : `#${parts.join('&')}`
}

/** Unknown keys and invalid values are ignored. */
export function parseState(hash: string, initial: UrlState): UrlState {
  const parameters = new URLSearchParams(hash.replace(/^#/, ''))
  const lag = Math.max(0, parseSeconds(parameters.get('lag')) ?? initial.lag)
  const job = Number(parameters.get('job') ?? Number.NaN)
  const scenario = parameters.get('scenario')
  const dialect = parameters.get('dialect') === 'openbao' ? 'openbao' : undefined
  const jobs = scenario === null ? JOBS : OWN_JOBS_MAX
  return {
    lag,
    answer: listAnswers(dialect).find(({ key }) => key === parameters.get('with'))?.key ?? initial.answer,
    job: Number.isInteger(job) && job >= 1 && job <= jobs ? job : firstJob({ scenario, dialect, lag }, initial),
    at: parseSeconds(parameters.get('at')),
    scenario,
    dialect,
  }
}

/** Formats milliseconds as in `0.028s`, to the microsecond, which is the simulator's precision. */
export const formatSeconds = (ms: number): string => `${Number((ms / 1000).toFixed(6))}s`

/** Converts a text such as `1.5s` to milliseconds. Returns null for any other format. */
export function parseSeconds(text: string | null): number | null {
  const [, value] = /^(-?\d{1,7}(?:\.\d{1,6})?)s$/.exec(text ?? '') ?? []
  return value === undefined ? null : Math.round(Number(value) * 1e6) / 1000
}
