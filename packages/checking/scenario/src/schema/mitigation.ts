/** The key `mitigation` of a client or a request. */

import { CLIENT_PRESETS, type ClientPreset } from '@fourtwelve/client'
import { z } from 'zod'

export const MITIGATIONS = Object.keys(CLIENT_PRESETS) as readonly ClientPreset[]

export const mitigation: z.ZodType<ClientPreset | undefined> = z
  .enum(MITIGATIONS)
  .meta({ enumDescriptions: MITIGATIONS.map((name) => CLIENT_PRESETS[name].help) })
  .optional()
  .describe(
    'The client preset, which determines how the client retries and which consistency headers it sends. Default `none`.',
  )
