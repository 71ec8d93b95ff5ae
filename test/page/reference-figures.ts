/**
 * What the usual job does: 100 jobs with Poisson arrivals, 8 a second, on 2 standbys, with seed 1. The page and
 * `compare --runs 1` must both show it. No script renews this file, so that a change of behavior gets a review.
 */

export const REFERENCE_LAGS = ['1.5s', '2.5s', '4s'] as const

/** At each of these lags: failed / read an old value / 95 of 100 done in / on the active node. */
export const REFERENCE_FIGURES: Readonly<Record<string, readonly [string, string, string]>> = {
  'Do nothing': ['31/9/never/67 %', '97/0/never/60 %', '97/0/never/60 %'],
  'Retry on 412': ['0/18/5.4 s/72 %', '0/48/6.0 s/75 %', '11/41/never/79 %'],
  'Send X-Vault-Index': ['0/0/5.9 s/75 %', '0/0/7.5 s/81 %', '18/0/never/85 %'],
  'Forward new tokens': ['0/12/3.0 s/74 %', '0/47/6.0 s/88 %', '0/47/6.0 s/88 %'],
  'Vault Proxy': ['0/0/5.8 s/92 %', '0/0/8.1 s/100 %', '0/0/8.1 s/100 %'],
  'Batch tokens': ['0/16/1.5 s/51 %', '0/60/2.0 s/51 %', '0/60/2.0 s/51 %'],
  'Sticky routing': ['0/0/3.0 s/67 %', '66/0/never/75 %', '66/0/never/75 %'],
}

/** With seeds 1 to 4, as in `sweep`, up to a lag of 6 s. */
export const REFERENCE_LIMITS: Readonly<Record<string, string>> = {
  'Do nothing': 'fails above 10 ms',
  'Retry on 412': 'fails above 3.1 s',
  'Send X-Vault-Index': 'fails above 3.0 s',
  'Forward new tokens': 'no job fails',
  'Vault Proxy': 'no job fails',
  'Batch tokens': 'no job fails',
  'Sticky routing': 'fails above 2.0 s',
}
