/** Keeps the secrets of `--set` out of a counterexample, which CI keeps as an artifact. */

import { writeScenarioFile } from '@fourtwelve/fuzzer'
import { readScenarioValue } from '@fourtwelve/scenario'
import { oneLine } from '@fourtwelve/text'
import { loadRun } from '../inputs/load-run.ts'
import type { Mitigate } from '../inputs/load-mitigation.ts'
import type { Mask } from '../masking/mask.ts'
import { haveSameResult } from '../masking/same-result.ts'
import type { Io } from '../terminal/io.ts'
import type { FileFinding } from './file-result.ts'

const NAME = 'counterexample.yaml'
const HEADER_LINE = /# (.*)\n/gy

/** `readText` reads the traces that the counterexample names. */
export function maskFinding(
  finding: FileFinding,
  mask: Mask,
  mitigate: Mitigate,
  readText: Io['readText'],
): FileFinding {
  if (mask.paths.size === 0) return finding
  const file = mask.data(readScenarioValue(finding.scenario, []))
  const json = JSON.stringify(file)
  const text = writeScenarioFile(file, [
    ...Array.from(finding.scenario.matchAll(HEADER_LINE), ([, comment = '']) => comment),
    ...[...mask.paths]
      .filter(([placeholder]) => json.includes(`"${placeholder}"`))
      .map(([placeholder, path]) => `${placeholder} stands for a value of --set ${oneLine(path)}.`),
  ])
  const [real, masked] = [finding.scenario, text].map((one) => {
    const loaded = loadRun(NAME, { set: [] }, (path, ...rest) =>
      path === NAME ? { text: one } : readText(path, ...rest),
    )
    return 'scenario' in loaded ? loaded.scenario : undefined
  })
  const isSame =
    real !== undefined &&
    masked !== undefined &&
    haveSameResult(real, masked) &&
    haveSameResult(mitigate(real), mitigate(masked))
  return { ...mask.data(finding), scenario: text, ...(!isSame && { needs_values: true }) }
}
