/**
 * Plays a tour of requests that succeed, and tries each of them with other values for each declared field. A field has
 * an effect if one of these holds:
 * - It changes the response, the audit log, or which keys are written.
 * - It changes a stored value, and a request reads that value for something other than showing or updating the field.
 * - Every other value is refused, as for a password or an option that is not simulated.
 */

import { listApiPaths } from '@fourtwelve/vault-node'
import { listMarks } from '@fourtwelve/vault-sdk'
import { isDeepStrictEqual } from 'node:util'
import { createTrialNode, directoryOf, PLACE_DEPTH } from './trial-node.ts'

const VALUES = [true, false, 'x', 7, 172_800, '10.0.0.0/8', { x: 'y' }]
/** The keys of maps in the tour and in VALUES. They are data, not properties. */
const MAP_KEYS = new Set(['a', 'x'])

const succeeds = ({ reply }) => reply.status < 300
const isRecord = (value) => typeof value === 'object' && value !== null && !Array.isArray(value)

function findChangedPlaces(a, b, place, depth) {
  if (isDeepStrictEqual(a, b)) return []
  if (depth === 0 || !isRecord(a) || !isRecord(b)) return [place]
  return Object.keys({ ...a, ...b }).flatMap((name) =>
    findChangedPlaces(
      a[name],
      b[name],
      MAP_KEYS.has(name) ? place : `${place} ${name}`,
      MAP_KEYS.has(name) ? 0 : depth - 1,
    ),
  )
}

/** A token names the index of its creation, which rises with each trial. */
const describe = ({ reply, logged }) =>
  JSON.stringify([reply.status, { ...reply.body, warnings: null }, logged]).replaceAll(/hvs\.[\w-]{60,}/g, 'token')

/** Returns `true` for an effect, and otherwise the stored places that the field changes. */
function tryField(node, request, usual, field, read) {
  const { [field]: given, ...rest } = request.data
  const vary = (value) => node.attempt({ ...request, data: value === undefined ? rest : { ...rest, [field]: value } })
  const knownValue = request.others?.[field]
  const values =
    knownValue === undefined ? VALUES.filter((value) => !('error' in read({ [field]: value }, field))) : [knownValue]
  const places = []
  let isAnyAccepted = false
  for (const value of [...(given === undefined ? [] : [undefined]), ...values]) {
    if (isDeepStrictEqual(value, given)) continue
    const varied = vary(
      request.method === 'GET' && value !== undefined ? JSON.stringify(value).replaceAll('"', '') : value,
    )
    if (!succeeds(varied)) {
      if (value !== undefined && value === knownValue) return true
      continue
    }
    if (!isDeepStrictEqual([...varied.writes.keys()], [...usual.writes.keys()])) return true
    const changed = [...usual.writes].flatMap(([key, stored]) =>
      findChangedPlaces(stored, varied.writes.get(key), directoryOf(key), PLACE_DEPTH),
    )
    if (changed.length === 0 && describe(varied) !== describe(usual)) return true
    places.push(...changed)
    isAnyAccepted ||= value !== undefined && value !== false
  }
  return !isAnyAccepted && places.length === 0 ? true : places
}

/**
 * Lists the declared fields, with names such as `secret/config max_versions`. Paths with the same operations are one
 * path by several names, and so are the types `jwt` and `oidc`.
 */
function listFields(catalog) {
  return listApiPaths(catalog)
    .filter(({ path }) => !path.startsWith('auth/oidc/') && path !== 'secret/metadata')
    .flatMap(({ path, spec }) =>
      Object.keys(spec.fields ?? {})
        .filter((field) => !new RegExp(`:${field}\\b`).test(path))
        .filter((field) => !listMarks(spec.fields).some((mark) => mark.field === field && mark.part === ''))
        .map((field) => ({ name: `${path} ${field}`, spec, field, places: null, hasEffect: false })),
    )
}

/**
 * Returns the fields that have neither an effect nor a mark, each with the reason. A step of the tour is
 * `[request, data, options]`, where `$name` stands for a value that an earlier step has saved.
 */
export function findIdleFields(catalog, tour) {
  const node = createTrialNode(catalog)
  const fields = listFields(catalog)
  const uses = []
  const saved = { unsealKey: node.unsealKey }
  const fill = (value) => JSON.parse(JSON.stringify(value).replaceAll(/\$(\w+)/g, (_, name) => saved[name]))
  for (const [line, data = {}, { save = {}, isSetup = false, status, ...options } = {}] of tour) {
    const [method, path] = fill(line).split(' ')
    const request = { method, path, data: fill(data), token: 'root', ...fill(options) }
    const { spec, params } = node.findRoute(path)
    const open = fields.filter(
      (one) => one.spec.operations === spec.operations && !one.hasEffect && !(one.field in params),
    )
    const usual = open.length === 0 || isSetup ? null : node.attempt(request)
    for (const field of usual !== null && succeeds(usual) ? new Set(open.map((one) => one.field)) : []) {
      const found = tryField(node, request, usual, field, spec.fields[field])
      for (const one of open.filter((same) => same.field === field))
        if (found === true) one.hasEffect = true
        else one.places = [...(one.places ?? []), ...found]
    }
    const { reply, places } = node.perform(request)
    if (status === undefined ? reply.status >= 300 : reply.status !== status)
      throw new Error(`${line} returns ${reply.status} in the tour: ${JSON.stringify(reply.body)}`)
    uses.push({ table: spec.fields, places })
    for (const [name, at] of Object.entries(save))
      saved[name] = at.split('.').reduce((value, key) => value[key], reply.body)
  }
  const isUsed = ({ spec, places }) =>
    uses.some((use) => use.table !== spec.fields && places.some((place) => use.places.has(place)))
  return fields
    .filter((one) => !one.hasEffect && (one.places === null || !isUsed(one)))
    .map(({ name, places }) => ({
      name,
      reason: places === null ? 'is not in the tour' : places.length === 0 ? 'changes nothing' : 'is only stored',
    }))
}
