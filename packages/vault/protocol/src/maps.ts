/** These functions fill maps, because Node.js 20 has neither `Map.groupBy` nor `getOrInsertComputed`. */

interface Entries<Key, Value> {
  get(key: Key): Value | undefined
  set(key: Key, value: Value): unknown
}

/** Returns the value of a key. If the key has none, or its value is null, `create` makes the value to store. */
export function getOrCreate<Key, Value>(map: Entries<Key, Value>, key: Key, create: () => NoInfer<Value>): Value {
  const value = map.get(key) ?? create()
  map.set(key, value)
  return value
}

export const addTo = <Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void =>
  void getOrCreate(lists, key, () => []).push(item)

export function groupBy<Key, Item>(items: Iterable<Item>, findKey: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>()
  for (const item of items) addTo(groups, findKey(item), item)
  return groups
}
