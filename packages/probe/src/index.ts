/** Measures the lag of a real Vault or OpenBao. */

export { PROBE_FORMAT, PROBE_KIND, readProbeResult, type SavedProbe } from './saved-probe.ts'
