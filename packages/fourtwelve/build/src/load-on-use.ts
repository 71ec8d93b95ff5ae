/** Some libraries compute tables while they load, and most runs never use them. In a bundle they load at their first use. */

import type { Plugin } from 'rolldown'

/** Names of exports by module. Each is a function, or an object whose fields are only read. */
export type Exports = Readonly<Record<string, readonly string[]>>

const PREFIX = '\0load-on-use:'

/** Makes the listed exports load lazily. The build fails if code imports an unlisted name from one of these modules. */
export const loadOnUse = (modules: Exports): Plugin => ({
  name: 'load-on-use',
  resolveId: (id, importer = '') => (Object.hasOwn(modules, id) && !importer.startsWith(PREFIX) ? PREFIX + id : null),
  load(id) {
    if (!id.startsWith(PREFIX)) return null
    const module = id.slice(PREFIX.length)
    // The bundler evaluates a required module only when `require` is called.
    const exports = (modules[module] ?? []).map(
      (name) => `
        const _${name} = /* @__PURE__ */ new Proxy(() => {}, {
          get: (_, field) => load().${name}[field],
          apply: (_, self, parameters) => load().${name}(...parameters),
        })
        export { _${name} as ${name} }`,
    )
    return `let loaded; const load = () => (loaded ??= require('${module}'))${exports.join('')}`
  },
})
