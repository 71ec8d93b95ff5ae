/** Gives `run` the option that it shares with `fuzz`. */

export { addMitigation, readMitigation } from '../../inputs/mitigation-option.ts'
