/** Shortens the paragraph "Cost" of a recommendation for the playground, and removes its command-line flags. */

const SENTENCES_SHOWN_MAX = 3
/** Matches a remark that leads to a flag, as in `(for an ALB: --balancing request)`. Its sentence holds without it. */
const REMARK_WITH_FLAG = / \((?:[^()]+ )?--[a-z][^()]*\)/g
const FLAG = /[ (]--[a-z]/

/** Leaves out what refers to flags, and divides the remaining sentences into the first few and the others. */
export function shortenCost(cost: string): { readonly shown: string; readonly folded: string } {
  const sentences = cost
    .replaceAll(REMARK_WITH_FLAG, '')
    .split(/(?<=\.) /)
    .filter((sentence) => !FLAG.test(sentence))
  return {
    shown: sentences.slice(0, SENTENCES_SHOWN_MAX).join(' '),
    folded: sentences.slice(SENTENCES_SHOWN_MAX).join(' '),
  }
}
