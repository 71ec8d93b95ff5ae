/** The lines that each answer changes, as data of the page: all mitigations would make its script large. */

import { builtInWorkload, CHANGES, type Snippet } from '@fourtwelve/comparison'
import { ANSWERS, type AnswerKey } from './answers.ts'

const HVAC_ERROR = `client.secrets.kv.read_secret("db")

hvac.exceptions.UnexpectedError:
  required index state not present`

const job = builtInWorkload('job', [])
if ('problems' in job) throw new Error(job.problems.join('\n'))

export const SNIPPETS = Object.fromEntries(
  ANSWERS.map(({ key, mitigation }) => [
    key,
    key === 'none' ? [{ where: 'Python, hvac', text: HVAC_ERROR }] : CHANGES[mitigation].code(job.scenario),
  ]),
) as Record<AnswerKey, readonly Snippet[]>
