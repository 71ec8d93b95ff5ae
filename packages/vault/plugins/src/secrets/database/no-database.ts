/** Marks the fields that only a real database would act on as having no effect. */

import { quietly, type NoEffect } from '@fourtwelve/vault-sdk'

export const NO_DATABASE: NoEffect = quietly('no database is contacted')
