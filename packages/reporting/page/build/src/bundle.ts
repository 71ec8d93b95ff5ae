/** Bundles the scripts of the HTML pages from the same compiled code that the CLI runs. */

import { dirname, isAbsolute, relative } from 'node:path'
import type { Plugin } from 'vite'
import { PAGE_FOLDER, type BuildStep } from './build-steps.ts'

export interface Bundle {
  readonly code: string
  /** The paths of all modules in the bundle, relative to the folder of the page's package. */
  readonly files: readonly string[]
}

const SCHEMA_GENERATOR = /zod.*(?:json-schema-processors|to-json-schema)/

/**
 * A Vite plugin that removes the descriptions of scenario keys and zod's JSON Schema generator from the bundle. No page
 * generates the JSON Schema, so they would only add to its size.
 */
const withoutJsonSchema: Plugin = {
  name: 'without-json-schema',
  transform: {
    filter: { id: [/scenario.dist.schema./, SCHEMA_GENERATOR] },
    handler: (code, id) =>
      SCHEMA_GENERATOR.test(id)
        ? Array.from(code.matchAll(/^export (?:const|function) (\w+)/gm), ([, name]) => `export let ${name}`).join('\n')
        : code.replaceAll(/\.describe\((?:'(?:[^'\\\n]|\\.)*'|"[^"\\\n]*")\)/g, ''),
  },
}

/**
 * This Vite plugin empties the descriptions of switches, metrics, client presets and distributions, which only the
 * manual and the schema show.
 */
const withoutHelp: Plugin = {
  name: 'without-help',
  transform: {
    filter: {
      id: /(?:protocol.dist.switches|scenario.dist.model.metrics|client.dist.client-presets|lag.distributions)\.js/,
    },
    handler: (code) => code.replaceAll(/(?<=help: |(?:Rate|Count)\()(?:'[^'\\\n]*'|"[^"\\\n]*")/g, "''"),
  },
}

/** This Vite plugin removes the writer of the library `yaml`, because the pages only read YAML. */
const withoutYamlWriter: Plugin = {
  name: 'without-yaml-writer',
  transform: {
    filter: { id: /yaml.browser.dist.stringify./ },
    handler: (code) => `export let ${/^export \{(.*)\}/m.exec(code)?.[1]}`,
  },
}

const listFiles = (moduleIds: readonly string[]): string[] =>
  moduleIds.filter((id) => isAbsolute(id)).map((id) => relative(PAGE_FOLDER, id))

/** Bundles the entry file with everything that it imports, into code that can be inlined in a `<script>` element. */
export async function bundle(entry: string): Promise<BuildStep<Bundle>> {
  const { build } = await import('vite')
  let inputs: readonly string[] = []
  // Record every loaded module as an input of the build step, including modules that only re-export others. Those are
  // not in the bundle, but they affect what it contains.
  const listInputs: Plugin = {
    name: 'list-inputs',
    buildEnd() {
      inputs = listFiles([...this.getModuleIds()])
    },
  }
  const built = await build({
    configFile: false,
    logLevel: 'error',
    root: dirname(entry),
    plugins: [withoutJsonSchema, withoutHelp, withoutYamlWriter, listInputs],
    build: { write: false, target: 'es2022', lib: { entry, formats: ['iife'], name: 'fourtwelve' } },
  })
  const [result] = [built].flat()
  if (result === undefined || !('output' in result)) throw new Error(`Vite made no bundle of ${entry}`)
  const { code, moduleIds } = result.output[0]
  if (/<\/script/i.test(code)) throw new Error(`the bundle of ${entry} would end its script element`)
  return { result: { code, files: listFiles(moduleIds) }, inputs }
}
