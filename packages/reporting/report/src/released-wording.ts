/**
 * Converts sentences between their current wording and the wording of earlier releases. The JSON output keeps the
 * released wording, because programs may compare its sentences. The terminal and the HTML pages use the current
 * wording.
 */

export const RELEASED_WORDING: readonly (readonly [current: string | RegExp, released: string])[] = [
  ['can fail or read a stale value', 'can go wrong'],
  [/(reads?) a stale value(?! above)/g, '$1 an old value'],
  ['the standby reads of all other clients', 'the reads that standbys now serve to other clients'],
  [
    'Standbys fail the health check: do not replace machines by it.',
    'Standbys then fail the health check, so do not use that check to decide which machines are replaced.',
  ],
  [
    /answer 1 of \S+ requests? with stale data that no job depends on/g,
    'answer 1 read with stale data, but no job depends on those',
  ],
  [
    /answer (\S+) of \S+ requests? with stale data that no job depends on/g,
    'answer $1 reads with stale data, but no job depends on those',
  ],
  [
    'A lagging standby also accepts revoked tokens and uses old policies.',
    'A standby that lags also accepts revoked tokens and applies old policies.',
  ],
  ['end after 15 to 22.5 s', 'end after 15 to 22 s'],
  ['end after 36.5 s', 'end after 36 s'],
  ['(--flow hand-over)', '(try --flow hand-over)'],
  [' If this lag is a guess, measure it with fourtwelve probe. If not, check the CPUs, too.', ''],
  [
    "A lag of seconds is unhealthy: check the standbys' disks and network.",
    'If this lag is a guess, measure it with fourtwelve probe. If your standbys really lag by seconds, check their disks, CPU and network.',
  ],
]

export const restoreReleasedWording = (text: string): string =>
  RELEASED_WORDING.reduce((changed, [current, released]) => changed.replaceAll(current, released), text)

/**
 * Replaces "an old value", which the JSON output must keep, with "a stale value" for the terminal and the HTML pages.
 * It does not reverse the other changes of `restoreReleasedWording`.
 */
export const applyCurrentWording = (text: string): string => text.replaceAll('an old value', 'a stale value')
