/** Marks the fields for Enterprise key types, which are not simulated, as having no effect. */

import { quietly, type NoEffect } from '@fourtwelve/vault-sdk'

export const NO_ENTERPRISE_KEYS: NoEffect = quietly('there are no managed, CMAC or post-quantum keys')
