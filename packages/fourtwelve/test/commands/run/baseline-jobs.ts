/** Provides scenario files for the tests of `--baseline`. */

/** Returns a scenario in which each job gets one 412, and retries after `wait`, so that it takes that long. */
export const writeJob = (wait: string, keys: string = '', name: string = 'app'): string => `${keys}
lag: 50ms
duration: 3s
clients:
  - name: ${name}
    arrival: { rate: 5/s }
    mitigation: java-retry
    retry: { max: 10, min: ${wait} }
    flow:
      - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { mine: auth.client_token } }
      - { get: auth/token/lookup-self, node: n1, token: mine }
`

export const FAST: string = writeJob('60ms')
export const SLOW: string = writeJob('100ms')
export const STEPS = 'steps: [{ get: sys/mounts, node: n0, expect: 200 }]'

/** A second client, to append to a file of `writeJob`. */
export const WEB = '  - { name: web, arrival: { rate: 600/s }, routing: n1, flow: [{ get: auth/token/lookup-self }] }\n'
