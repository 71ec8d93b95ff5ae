/**
 * Applies YAML's merge keys, such as `<<: *defaults` (https://yaml.org/type/merge.html). The library applies them only
 * in `toJS`, which loses the position of each value.
 */

import { isAlias, isMap, isScalar, isSeq, type Alias, type Pair, type YAMLMap } from 'yaml'

type Targets = ReadonlyMap<Alias, unknown>

/** A `<<` with quotes, or with a tag other than `!!merge`, is an ordinary key. */
export const isMergeKey = (key: unknown): boolean =>
  isScalar(key) && key.type === 'PLAIN' && key.source === '<<' && (key.tag?.endsWith(':merge') ?? true)

/**
 * Replaces each merge key among the pairs of a mapping with the pairs that it merges. The mapping's own keys win over
 * merged keys, and an earlier mapping wins over a later one. A merge key stays in the result unless its value is a
 * mapping or a list of mappings.
 *
 * `targets` must come from `readYamlDocuments`, which has counted every merged value toward the limits.
 */
export function applyMerges(pairs: readonly Pair[], targets: Targets): readonly Pair[] {
  if (!pairs.some(({ key }) => isMergeKey(key))) return pairs
  const resolve = (node: unknown): unknown => (isAlias(node) ? targets.get(node) : node)
  const nameOf = ({ key }: Pair): unknown => {
    const node = resolve(key)
    return isScalar(node) ? String(node.value) : node
  }
  const listMerged = ({ key, value }: Pair): readonly YAMLMap[] | null => {
    const node = resolve(value)
    const merged = isSeq(node) ? node.items.map(resolve) : [node]
    return isMergeKey(key) && merged.every(isMap) ? merged : null
  }
  const taken = new Set(pairs.filter((pair) => listMerged(pair) === null).map(nameOf))
  const takePairs = (map: YAMLMap): readonly Pair[] => {
    const added = applyMerges(map.items, targets).filter((pair) => !taken.has(nameOf(pair)))
    for (const pair of added) taken.add(nameOf(pair))
    return added
  }
  return pairs.flatMap((pair) => listMerged(pair)?.flatMap(takePairs) ?? [pair])
}
