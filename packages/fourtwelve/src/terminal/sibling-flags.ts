/**
 * Suggests the right flag if the user types one that another command has for the same purpose, such as `--only` instead
 * of `--mitigation`.
 */

export interface Suggestion {
  readonly error: RegExp
  readonly advice: string
}

const SPELLINGS: readonly (readonly [commands: readonly string[], typed: readonly string[], meant: string])[] = [
  [['compare', 'sweep'], ['mitigation'], '--only'],
  [['run', 'fuzz'], ['only'], '--mitigation'],
  [['sweep'], ['lags'], '--over lag=100ms,1s'],
  [['bench'], ['lag'], '--lags'],
  [['fuzz'], ['lags'], '--lag'],
  [['run', 'compare'], ['lags'], '--lag, or `sweep --over lag=100ms,1s`'],
  [['run', 'compare'], ['over'], '--set, or `sweep --over`'],
  [['run', 'compare', 'sweep', 'bench'], ['duration', 'for'], '--set duration=TIME'],
  [['fuzz'], ['duration'], '--for'],
  [['probe'], ['for'], '--duration'],
  [['export', 'import'], ['out', 'save'], '--output'],
  [['playground'], ['output', 'save'], '--out'],
  [['probe'], ['out'], '--save'],
  [['compare', 'sweep'], ['spikes'], '--stalls'],
  [['run'], ['stalls', 'spikes'], '--set lag.spikes'],
  [['compare'], ['rounds', 'seeds'], '--runs'],
  [['bench'], ['runs', 'seeds'], '--rounds'],
  [['fuzz', 'mutants'], ['runs', 'rounds'], '--seeds'],
]

export const listSiblingFlags = (command: string): readonly Suggestion[] =>
  SPELLINGS.filter(([commands]) => commands.includes(command)).map(([, typed, meant]) => ({
    error: new RegExp(`^error: unknown option '--(?:${typed.join('|')})(?:=.*)?'`),
    advice: `(Did you mean ${meant}?)`,
  }))
