/** Adds numbers from first to last. The order is fixed, because rounding makes a floating-point sum depend on it. */

export const sum = (values: readonly number[]): number => sumBy(values, (value) => value)

export const sumBy = <T>(items: readonly T[], measure: (item: T) => number): number =>
  items.reduce((total, item) => total + measure(item), 0)
