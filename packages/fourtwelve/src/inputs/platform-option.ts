/** Defines the flag `--platform`, which has the same effect as the key `platform` in a scenario file. */

import { PLATFORMS } from '@fourtwelve/scenario'
import { Option } from 'commander'

export const platformOption = (): Option =>
  new Option('--platform <name>', 'where Vault runs, so that the advice fits your load balancer').choices(PLATFORMS)
