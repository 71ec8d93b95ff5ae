/** Marks the fields that only OIDC logins in a browser use as having no effect. */

import { quietly, type NoEffect } from '@fourtwelve/vault-sdk'

/** These fields cause no warning, because a browser login itself gets an error that says it is not simulated. */
export const NO_BROWSER: NoEffect = quietly('there are no logins in a browser')
