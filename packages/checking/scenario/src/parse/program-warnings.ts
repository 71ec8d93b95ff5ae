/** Finds the clients that the top-level key `client` changes in a way that the file's author may not expect. */

import { asObject, type JsonValue } from '@fourtwelve/protocol'
import { joinWords } from '@fourtwelve/text'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import { applyStatedSituation, countShare, getWrittenName } from '../model/situation.ts'
import type { Remark } from '../problems/problem.ts'
import { listAt } from './unused-tokens.ts'

const REPLACED = { code: 'replaced', severity: 'note' } as const
const NOT_APPLIED = { code: 'not-applied', severity: 'inconclusive' } as const

/** `written` is the file before defaults were filled in, because only a stated `mitigation` is the client's own. */
export function findProgramWarnings(
  scenario: Scenario,
  written: JsonValue,
  isFromFlag: boolean = false,
): readonly Remark[] {
  const simulated = applyStatedSituation(scenario).clients
  return scenario.clients.flatMap((client, at) => {
    const copies = simulated.filter((copy) => getWrittenName(copy) === client.name)
    const hasOwn = asObject(listAt(written, 'clients')[at])['mitigation'] !== undefined
    const warn = (key: string, message: string | null): readonly Remark[] =>
      message === null
        ? []
        : [
            {
              path: ['clients', at, key],
              at: 'value',
              message,
              ...(isFromFlag && key === 'mitigation' ? REPLACED : NOT_APPLIED),
            },
          ]
    return [
      ...warn('mitigation', hasOwn ? explainReplacement(client, copies) : null),
      ...warn('arrival', explainIdlePrograms(client, copies)),
    ]
  })
}

function explainReplacement({ name, mitigation }: ClientLoad, copies: readonly ClientLoad[]): string | null {
  const presets = copies.flatMap((copy) =>
    copy.mitigation === mitigation ? [] : [`${copy.mitigation} for the program ${copy.program}`],
  )
  if (presets.length === 0) return null
  return `the top-level \`client\` replaces the mitigation ${mitigation} of ${name} with ${joinWords(presets)}. To keep ${mitigation}, remove the top-level \`client\`, and name the program in each of the \`clients\``
}

function explainIdlePrograms({ name, sessions }: ClientLoad, copies: readonly ClientLoad[]): string | null {
  const lacksSession = ({ arrival }: ClientLoad): boolean =>
    !('count' in arrival) && arrival.share !== undefined && countShare(sessions ?? 1, arrival.share) === 0
  const idle = copies.filter((copy) => copy.flowsMax === 0 || lacksSession(copy))
  if (idle.length === 0) return null
  const key = idle.some(lacksSession) ? 'sessions' : 'flows_max'
  return `${name} is split among ${copies.length} programs, and has no job left for ${joinWords(idle.flatMap(({ program }) => program ?? []))}: raise its \`${key}\` to ${copies.length}`
}
