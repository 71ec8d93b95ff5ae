/** Measures the lag of a real Vault or OpenBao. */

export {
  DEFAULT_RATE,
  DURATION_DAYS_MAX,
  KeyRemainsError,
  probeCluster,
  RATE_MAX,
  RATE_MIN,
  type Progress,
} from './probe.ts'
export { formatSeconds, SAMPLES_MIN } from './result/findings.ts'
export { listNextSteps } from './result/next-steps.ts'
export { describePlan } from './result/plan-text.ts'
export { isConclusive, listCutOff, type ProbeResult } from './result/probe-result.ts'
export { describeState, writeResultText } from './result/result-text.ts'
export { formatMs } from './samples/fit-lag.ts'
export { readProbeResult, type SavedProbe } from './saved/saved-probe.ts'
export { combineLags, formatRange, listMeasuredLags, type MeasuredLag } from './saved/measured-lag.ts'
