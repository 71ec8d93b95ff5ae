/** The sequences of requests from which the errors of a lagging standby are collected. */

import { AREAS } from '../../real/differential/areas/all-areas.ts'
import { step } from '../../real/differential/areas/area.ts'
import type { Sequence } from '../../real/differential/sequence.ts'
import { drawTour } from '../../real/differential/sequences.ts'
import { TOUR } from '../fields/tour.ts'
import { CHANGES } from './changes.ts'

/** Converts steps in the short format of `test/simulated/fields/tour.ts`. */
const convert = (tour): Sequence =>
  JSON.parse(JSON.stringify(tour).replaceAll(/\$(\w+)/g, '$${$1}')).map(([line, data = {}, options = {}]) => {
    const [method, path] = line.split(' ')
    const { token = 'root', wrapTtl = '', save, afterSeconds } = options
    const more = {
      token: token?.replace(/^\$\{(\w+)\}$/, '$1') ?? null,
      headers: { 'x-vault-wrap-ttl': wrapTtl },
      save,
    }
    const query = new URLSearchParams(data).toString()
    const isRead = method === 'GET'
    return { ...step(method, isRead ? `${path}?${query}` : path, isRead ? undefined : data, more), afterSeconds }
  })

/** All requests of these sequences succeed. */
export const TOURS: readonly Sequence[] = [
  TOUR.filter(([, , options]) => options?.status === undefined),
  ...CHANGES,
].map(convert)

/** These sequences have a request for each operation in the node's registry of paths. */
export const DRAWN: readonly Sequence[] = AREAS.flatMap((area) => drawTour(area, 1))
