/** Counts the items that satisfy `passes` with a binary search. All of those items must come before the others. */
export function countLeading<Item>(items: ArrayLike<Item>, passes: (item: Item, index: number) => boolean): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    const item = items[middle]
    if (item !== undefined && passes(item, middle)) low = middle + 1
    else high = middle
  }
  return low
}
