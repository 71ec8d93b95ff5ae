/** Each rule of docs/vault/ about standbys, lag or forwarding has a test that cites it. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { listRepositoryFiles } from '../kit/repository-files.ts'
import { listCitedRules, listStandbyRules } from './manual-rules.ts'

/** Maps each rule that no test can check to the reason. */
const UNTESTABLE: Readonly<Record<string, string>> = {
  'docs/vault/README.md#how-vault-behaves': 'This section lists the other pages, and states no rule.',
}

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')
const cited = new Set(listRepositoryFiles().flatMap((path) => listCitedRules(path, read)))
const uncited = listRepositoryFiles('docs/vault')
  .flatMap((path) => listStandbyRules(path, read(path)))
  .filter((rule) => !cited.has(rule))

test('a test cites each rule, unless the rule is listed as untestable', () => {
  expect(
    uncited.filter((rule) => !UNTESTABLE[rule]),
    'no test cites these rules: see docs/development/extending.md#add-a-rule-of-vault',
  ).toEqual([])
})

test('each rule that is listed as untestable still exists, and has no test', () => {
  expect(Object.keys(UNTESTABLE).filter((rule) => !uncited.includes(rule))).toEqual([])
})

test('a rule is found by its own text, below a heading or after an anchor', () => {
  const page = [
    '# Title\nA flag, and a [link](x.md#standby).',
    '<a id="named"></a>\n## Named\nIt lags.',
    '## Plain heading\nThe request is forwarded.',
    '- <a id="other"></a>Nothing.\n- <a id="item"></a>A node has\n  applied it.',
    '## Last\n[label]: https://example.com/standby',
  ].join('\n\n')
  expect(listStandbyRules('a.md', page)).toEqual(['a.md#named', 'a.md#plain-heading', 'a.md#item'])
})

test.each([
  ['test/a.test.ts', '// RULE', 1],
  ['test/simulated/rules/a.yaml', '# RULE', 1],
  ['scenarios/a.yaml', '# RULE', 1],
  ['test/a.test.ts', "expect(output).toContain('RULE')", 0],
  ['packages/tools/explain/test/a.test.ts', '// RULE', 0],
  ['packages/vault/node/src/a.ts', '// RULE', 0],
  ['test/releases/a.test.ts', '// RULE', 0],
])('%s with the line %s has %i citations', (path, line, count) => {
  expect(listCitedRules(path, () => line.replace('RULE', 'docs/vault/README.md#evidence'))).toHaveLength(count)
})
