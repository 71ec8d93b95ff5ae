/** Finds a `save` that looks for X-Vault-Index in the body of a response. */

import type { RequestTemplate } from '../model/request-template.ts'
import type { Scenario } from '../model/scenario.ts'
import type { Finding, Path } from '../problems/problem.ts'

const INDEX_HEADER = /^(?:(?:response\.)?headers?\.)?x-vault-index$/i

export const findSavedHeaders = ({ steps, clients }: Scenario): readonly Finding[] => [
  ...steps.flatMap((step, at) => (step.kind === 'request' ? findInRequest(step.request, ['steps', at]) : [])),
  ...clients.flatMap(({ flow }, nth) => flow.flatMap((one, at) => findInRequest(one, ['clients', nth, 'flow', at]))),
]

const findInRequest = ({ save }: RequestTemplate, path: Path): readonly Finding[] =>
  save
    .filter((one) => one.from === 'body' && INDEX_HEADER.test(one.path.join('.')))
    .map(({ name }) => ({
      path: [...path, 'save', name],
      at: 'value',
      message: `X-Vault-Index is not in the body: write save: { ${name}: index }`,
      suggestion: null,
    }))
