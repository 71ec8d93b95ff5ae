/**
 * What the usual job does: 100 jobs with Poisson arrivals, 8 a second, on 2 standbys, with seed 1. The page and
 * `compare --runs 1` must both show it. No script renews this file, so that a change of behavior gets a review.
 */

export const REFERENCE_LAGS = ['1.5s', '2.5s', '4s'] as const

/** At each of these lags: failed / read an old value / 95 of 100 done in / active node busy. */
export const REFERENCE_FIGURES: Readonly<Record<string, readonly [string, string, string]>> = {
  'Do nothing': ['31/9/never/5 %', '97/0/never/4 %', '97/0/never/4 %'],
  'Active node only': ['0/0/46 ms/6 %', '0/0/46 ms/6 %', '0/0/46 ms/6 %'],
  'Retry 412 and 5xx': ['0/18/5.4 s/5 %', '0/48/6.0 s/5 %', '11/41/never/5 %'],
  'Send X-Vault-Index': ['0/0/5.9 s/5 %', '0/0/7.6 s/5 %', '18/0/never/5 %'],
  'Forward new tokens': ['0/12/3.1 s/5 %', '0/47/6.1 s/6 %', '0/47/6.1 s/6 %'],
  'Vault Proxy': ['0/0/5.8 s/6 %', '0/0/8.1 s/6 %', '0/0/8.1 s/6 %'],
  'Batch tokens': ['0/16/1.5 s/2 %', '0/60/2.0 s/2 %', '0/60/2.0 s/2 %'],
  'Sticky routing': ['0/0/3.1 s/5 %', '66/0/never/4 %', '66/0/never/4 %'],
}
