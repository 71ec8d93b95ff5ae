/**
 * Adapts vitest's V8 provider to built files, for `npm run coverage`. The provider assumes that vitest has transformed
 * every file. Node.js loads most built files unchanged, so the provider would count the wrong ranges in them.
 */

import { readFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import v8 from '@vitest/coverage-v8'

const BUILT_FILE = /\/dist\/(.*)\.js$/
/** This suffix marks a built file that vitest has transformed. A test of the project `mocks` can load both forms. */
const TRANSFORMED = '?transformed'

/** The offset is that of vitest's wrapper, and is set for both forms of a file if vitest has loaded the file. */
type Script = Profiler.ScriptCoverage & { startOffset: number }

function markIfTransformed(script: Script): Script {
  if (script.startOffset === 0 || !BUILT_FILE.test(script.url)) return script
  const isUnchanged = script.functions[0]?.ranges[0]?.endOffset === readFileSync(new URL(script.url), 'utf8').length
  return isUnchanged ? { ...script, startOffset: 0 } : { ...script, url: script.url + TRANSFORMED }
}

export default {
  ...v8,
  async takeCoverage(options: Parameters<typeof v8.takeCoverage>[0]) {
    const { result }: { result: Script[] } = await v8.takeCoverage(options)
    return { result: result.map(markIfTransformed) }
  },
  async getProvider() {
    const provider = await v8.getProvider()
    const isIncluded = provider.isIncluded.bind(provider)
    const transformFile = provider.transformFile.bind(provider)
    // A built file is included if its source is, so that `--coverage.include` names sources.
    provider.isIncluded = (file: string, root?: string) =>
      isIncluded(file.replaceAll('\\', '/').replace(BUILT_FILE, '/src/$1.ts'), root)
    // If a file has no transformed form, the provider reads the file and its source map from the disk.
    provider.transformFile = async (file: string, ...rest: unknown[]) =>
      BUILT_FILE.test(file) ? null : transformFile(file.replace(TRANSFORMED, ''), ...rest)
    return provider
  },
}
