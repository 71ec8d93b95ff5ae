/**
 * Determines the version, edition and settings of the servers from the probe and the files, and records which of them
 * are guesses.
 */

import type { VaultConfig } from '@fourtwelve/files/vault-config'
import { listCutOff, type SavedProbe } from '@fourtwelve/probe'
import { predates, type Guess } from '@fourtwelve/scenario'
import { DIALECTS, asObject, type JsonObject } from '@fourtwelve/protocol'
import { toObserved } from '../log/access-log.ts'
import { countStale } from '../reads/observed.ts'
import type { Sources } from './sources.ts'

export interface Servers {
  /** The keys to add under `server` in the scenario. */
  readonly settings: JsonObject
  readonly guessed: readonly Guess[]
  readonly warnings: readonly string[]
}

/** A version must match this pattern, because it comes from a file of the user and is printed in the advice. */
const VERSION = /^v?\d{1,4}\.\d{1,4}[\w.+-]{0,40}$/

const DEFAULT_IMAGE =
  'The values name no server.image.repository. The default of the chart is Vault Community, whose standbys forward ' +
  'every request and cause no 412. Vault Enterprise is simulated, in case another file selects it. ' +
  "If these are values for OpenBao's chart, add --dialect openbao."

const UNCERTAIN_IMAGE =
  'The image is Vault Community, whose standbys forward every request and cause no 412. Vault Enterprise is ' +
  'simulated, in case the values that are missing replace the image.'

const NO_REGISTRATION =
  'The configuration has no service_registration "kubernetes" {}, so the Service for the active node has no endpoint. ' +
  'Add that block before you send clients there.'

/**
 * Whether the probe found that all standbys forward reads instead of serving them, as in Vault Community. A standby
 * that is cut off proves nothing, because it may serve reads again once it is connected.
 */
export const findsForwarding = (probe: SavedProbe | null): boolean =>
  probe?.lag === null &&
  listCutOff(probe).length === 0 &&
  probe.standbys.length > 0 &&
  probe.standbys.every(({ state }) => state === 'serves-no-reads')

export const STANDBYS_FORWARD: string =
  'The probed standbys serve no reads, so those of the scenario forward every request. Lag then causes no error and ' +
  'no stale read, and there is nothing to mitigate.'

/**
 * Returns the server settings of the scenario, which combine the configuration files with what the probe and the log
 * show.
 */
export const chooseServer = (sources: Sources): JsonObject => ({
  ...Object.fromEntries(Object.entries(sources.config?.server ?? {}).filter(([key]) => key !== findRefuted(sources))),
  ...identifyServers(sources).settings,
  ...(findsForwarding(sources.probe)
    ? { [sources.dialect === 'vault' ? 'disable_performance_standby' : 'disable_standby_reads']: true }
    : {}),
})

export function identifyServers(sources: Sources): Servers {
  const servers = identifyProduct(sources)
  const refuted = findRefuted(sources)
  return {
    settings: servers.settings,
    guessed: sources.missingLog !== null ? [...servers.guessed, 'nodes'] : servers.guessed,
    warnings: [
      ...servers.warnings,
      ...(refuted === undefined ? [] : [describeRefuted(refuted, sources)]),
      ...(sources.config?.lacksRegistration === true ? [NO_REGISTRATION] : []),
    ],
  }
}

/**
 * Whether the probe found a standby that serves reads. Vault reports that in its status. On OpenBao, only a stale read
 * proves it, because the log of a standby that forwards its reads lags too.
 */
const findsStandbyReads = (probe: SavedProbe | null): boolean =>
  probe?.standbys.some(({ state, stale_reads: staleReads }) =>
    probe.product === 'vault' ? state !== 'serves-no-reads' : (staleReads ?? 0) > 0,
  ) === true

/** Returns the configuration's setting that turns standby reads off, if the log or the probe contradicts it. */
function findRefuted({ config, probe, log, lagCount }: Sources): string | undefined {
  // If the probe found that the standbys forward all reads, the setting has taken effect since the log was written.
  if (findsForwarding(probe)) return undefined
  const hasLoggedLag = log !== null && (lagCount?.certain ?? 0) + countStale(log.observed) > 0
  if (!hasLoggedLag && !findsStandbyReads(probe)) return undefined
  return ['disable_standby_reads', 'disable_performance_standby'].find((key) => config?.server[key] === true)
}

const describeRefuted = (setting: string, { probe }: Sources): string =>
  findsStandbyReads(probe)
    ? `The configuration has ${setting}, but the probe found standbys that serve reads, so the scenario leaves ` +
      'that setting out. Check that each node was restarted with it, and probe again.'
    : `The configuration has ${setting}, but the log shows that standbys have answered from an old state, so the ` +
      'scenario leaves that setting out. Check that each node was restarted with it, and import a newer log.'

/** Holds what the probe, or else the image in a file, says about the servers. */
interface Claim {
  readonly version: string | null
  readonly isCommunity: boolean
  /** `probed` if a probe made the claim, and otherwise how certain the image is. */
  readonly source: 'probed' | NonNullable<VaultConfig['image']>['certainty']
}

function readClaim({ dialect, config, ...sources }: Sources): Claim {
  const probe = sources.probe?.product === dialect ? sources.probe : null
  const image = config?.image != null && (config.image.dialect ?? dialect) === dialect ? config.image : null
  const stated = probe?.version ?? image?.version ?? ''
  const isCommunity = probe?.enterprise === undefined ? image?.edition === 'community' : !probe.enterprise
  return {
    version: VERSION.test(stated) ? stated : null,
    isCommunity: dialect === 'vault' && isCommunity,
    source: probe === null ? (image?.certainty ?? 'stated') : 'probed',
  }
}

const claimsForwarding = ({ version, isCommunity }: Claim, { dialect }: Sources): boolean =>
  isCommunity || (version !== null && predates(dialect, version, 'standby-reads'))

function describeClaim({ version, isCommunity, source }: Claim, { dialect }: Sources): string {
  const ofImage = source === 'default' ? "The chart's default image is" : 'The image is'
  const name = isCommunity ? 'Vault Community' : `${DIALECTS[dialect].product} ${version}`
  return `${source === 'probed' ? 'The probe found' : ofImage} ${name}, whose standbys forward every request.`
}

/**
 * Determines the version and the edition. A probe overrides the image in a file, and evidence that standbys have served
 * reads overrides both.
 */
function identifyProduct(sources: Sources): Servers {
  const claim = readClaim(sources)
  if (!claimsForwarding(claim, sources)) return keepVersion(claim, sources)
  if (showsStandbyReads(sources)) return rejectClaim(claim, sources)
  const isSettled = claim.source === 'probed' || claim.source === 'stated'
  return isSettled ? acceptForwarding(claim, sources) : distrustImage(claim, sources)
}

const keepVersion = ({ version }: Claim, { config }: Sources): Servers => ({
  settings: version === null ? {} : { version },
  guessed:
    config?.isStorageGuessed === true
      ? ['storage']
      : config?.isSharedStorageReplaced === true
        ? ['shared-storage']
        : [],
  warnings: [],
})

function rejectClaim(claim: Claim, sources: Sources): Servers {
  const newer = claim.isCommunity ? 'Vault Enterprise' : 'a newer version'
  const warning = `${describeClaim(claim, sources)} The other inputs contradict that, so ${newer} is simulated.`
  return { ...keepVersion(claim, sources), settings: {}, warnings: [warning] }
}

/** Simulates standbys that serve reads, because a file that was not passed may replace the image. */
function distrustImage(claim: Claim, sources: Sources): Servers {
  const { settings, guessed } = keepVersion(claim, sources)
  if (claim.isCommunity) {
    const warning = claim.source === 'default' ? DEFAULT_IMAGE : UNCERTAIN_IMAGE
    return { settings, guessed: ['edition', ...guessed], warnings: [warning] }
  }
  const warning = `${describeClaim(claim, sources)} Missing values may replace it, so a newer one is simulated.`
  return { settings: {}, guessed, warnings: [warning] }
}

function acceptForwarding(claim: Claim, sources: Sources): Servers {
  const switches = { ...asObject(sources.config?.server['switches']), edition: 'community' }
  const forwarding = claim.isCommunity
    ? { disable_performance_standby: true, switches }
    : { disable_standby_reads: true }
  const warning = `${describeClaim(claim, sources)} Lag then causes no error and no stale read.`
  return {
    settings: { ...keepVersion(claim, sources).settings, ...forwarding },
    guessed: [],
    // If the probe found standbys that forward all reads, another warning already reports that.
    warnings: claim.source === 'probed' && findsForwarding(sources.probe) ? [] : [warning],
  }
}

/**
 * Whether the inputs contradict an edition or a version whose standbys forward every request. The evidence is a lag
 * error, a stale read, a 412, a lag that a probe measured on the other product (Vault or OpenBao), or a Vault
 * namespace, which only Vault Enterprise has.
 */
function showsStandbyReads({ dialect, clients, log, probe, accessLog }: Sources): boolean {
  const hasMeasuredLag = probe?.lag != null && probe.product !== dialect
  return (
    hasMeasuredLag ||
    (log !== null && log.lagErrors.kinds.length > 0) ||
    (accessLog !== null && toObserved(accessLog).http_412 > 0) ||
    clients.some(
      ({ observed, kind }) =>
        countStale(observed) > 0 ||
        (dialect === 'vault' && kind.steps.some(({ operation }) => operation.namespace !== '')),
    )
  )
}

export const writeGuesses = ({ guessed }: Servers): readonly string[] =>
  guessed.length === 0 ? [] : [`guessed: [${guessed.join(', ')}] # the files do not settle this`]
