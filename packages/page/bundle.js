/** Bundles scripts of the page, without what no page can use: its size is the time until somebody sees it. */

import { INVARIANTS } from '@fourtwelve/checker'
import { readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = fileURLToPath(new URL('.', import.meta.url))

/** Modules that the page needs a part of. Scales interpolate numbers, not colors. Scenario files name invariants. */
const REPLACED = [
  {
    matches: /^d3-interpolate$/,
    code: `
export const interpolateNumber = (a, b) => (t) => a * (1 - t) + b * t
export { interpolateNumber as interpolate, interpolateNumber as interpolateRound, interpolateNumber as piecewise }`,
  },
  {
    matches: /^d3-format$/,
    code: `
const none = () => undefined
export { ${['format', 'formatPrefix', 'formatSpecifier', 'precisionFixed', 'precisionPrefix', 'precisionRound'].map((name) => `none as ${name}`).join(', ')} }`,
  },
  {
    matches: /^@fourtwelve\/checker$/,
    code: `export const INVARIANTS = ${JSON.stringify(INVARIANTS.map(({ name, statement }) => ({ name, statement })))}`,
  },
]

/** Modules that others import, but whose functions are not called here: JSON Schemas, and writing YAML. */
const EMPTIED =
  /\/zod\/v4\/core\/(json-schema-processors|to-json-schema)\.js$|\/yaml\/browser\/dist\/(stringify\/.*|parse\/cst-(stringify|visit))\.js$/
const exportsOf = (code) => [
  ...new Set([
    ...[...code.matchAll(/^export (?:const|let|class|function) (\w+)/gm)].map(([, name]) => name),
    ...[...code.matchAll(/^export \{(.*?)\}/gms)].flatMap(([, names]) =>
      names.split(',').map((name) => name.trim().split(' as ').at(-1)),
    ),
  ]),
]

/**
 * The API that no workload of the page needs, a fifth of the simulator: the names that these modules of the node list.
 * Without them, the node says that a path or an auth method is not simulated, and the page says where it is.
 */
const LEFT_OUT = {
  'sys/system.js': [
    'AUDIT_PATHS',
    'AUDITED_HEADERS_PATHS',
    'GENERATE_ROOT_PATHS',
    'HOST_INFO',
    'KEYRING_PATHS',
    'QUOTA_PATHS',
    'RECOVERY_TOKEN_PATHS',
    'REKEY_PATHS',
    'REMOUNT_PATHS',
    'STORED_SETTINGS_PATHS',
    'TOOLS_PATHS',
  ],
  'identity/identity.js': ['ISSUER_PATHS', 'KEY_PATHS', 'ROLE_PATHS', 'TOKEN_PATHS'],
  'mounts/catalog.js': ['jwt', 'kubernetes', 'oidc'],
}

function leaveOut(code, names) {
  return names.reduce((rest, name) => {
    const listed = new RegExp(String.raw`(?:\.\.\.)?\b${name}\b(?!\.|/)(?:,\s*)?`, 'g')
    if (!listed.test(rest)) throw new Error(`bundle.js leaves out ${name}, which is not there: correct LEFT_OUT`)
    return rest.replace(listed, '')
  }, code)
}

const replaceUnused = {
  name: 'replace-unused',
  enforce: 'pre',
  resolveId: (source) => (REPLACED.some(({ matches }) => matches.test(source)) ? `\0${source}` : null),
  load(file) {
    // Paths have backslashes on Windows.
    const id = file.replaceAll(sep, '/')
    if (EMPTIED.test(id))
      return exportsOf(readFileSync(id, 'utf8'))
        .map((name) => `export const ${name} = () => undefined`)
        .join('\n')
    const [, names] = Object.entries(LEFT_OUT).find(([path]) => id.endsWith(`/vault-node/dist/${path}`)) ?? []
    if (names !== undefined) return leaveOut(readFileSync(id, 'utf8'), names)
    return REPLACED.find(({ matches }) => id.startsWith('\0') && matches.test(id.slice(1)))?.code ?? null
  },
}

/** The code of a script, with everything that it imports. */
export async function bundle(entry) {
  const { build } = await import('vite')
  const result = await build({
    configFile: false,
    plugins: [replaceUnused],
    logLevel: 'error',
    root: ROOT,
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      write: false,
      target: 'es2022',
      lib: { entry: join(ROOT, entry), formats: ['iife'], name: 'fourtwelve' },
    },
  })
  const [{ output }] = [result].flat()
  return output[0].code.replaceAll('</script', String.raw`<\/script`)
}
