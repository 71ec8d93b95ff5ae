/** Makes a sequence shorter while it still shows the same difference. */

import { isJsonObject, type JsonObject } from '@fourtwelve/protocol'
import type { Sequence, Step } from './sequence.ts'

/** A sequence of 25 steps needs about 60. */
const ATTEMPTS_MAX = 200

/** Removes steps, then fields of bodies. The last step is the one that differs: it stays. */
export async function shrink(
  sequence: Sequence,
  isStillSo: (shorter: Sequence) => Promise<boolean>,
): Promise<Sequence> {
  let shortest = sequence
  let attempts = 0
  const tryOne = async (shorter: Sequence): Promise<boolean> => {
    attempts += 1
    if (attempts > ATTEMPTS_MAX || !(await isStillSo(shorter))) return false
    shortest = shorter
    return true
  }
  for (let size = Math.ceil(sequence.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let end = shortest.length - 1; end > 0; end -= size)
      await tryOne([...shortest.slice(0, Math.max(0, end - size)), ...shortest.slice(end)])
  for (const at of shortest.keys())
    for (const key of fieldsOf(shortest[at]))
      await tryOne(shortest.map((step, index) => (index === at ? without(step, key) : step)))
  return shortest
}

const fieldsOf = (step: Step | undefined): readonly string[] => Object.keys(step?.request.body ?? {})

function without(step: Step, key: string): Step {
  const { [key]: removed, ...body }: JsonObject = step.request.body ?? {}
  const { body: _, ...request } = step.request
  // An object goes field by field only at the top: that is short enough to read.
  return {
    ...step,
    request: isJsonObject(removed) && Object.keys(body).length === 0 ? step.request : { ...request, body },
  }
}
