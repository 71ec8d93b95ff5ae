/** Decides which refusals of one kind of request are lag errors. Each error gets the name of the rule that decided. */

import { collectEvidence, type KindEvidence } from './kind-evidence.ts'
import { lacksSecret, lacksToken } from './missing-state.ts'
import { groupRefusals, isClose, type RefusalGroup } from './refusal-groups.ts'
import { mayLackEngineWrite, mayLackWrite, toRefused, type Refused, type JudgingSources } from './refusals.ts'
import type { RequestKind } from './request-kinds.ts'

interface KindFacts {
  readonly sources: JudgingSources
  readonly evidence: KindEvidence
}

interface Facts extends KindFacts {
  readonly group: RefusalGroup
  /** The refusals that exceed the active node's rate of the same error, apart from those that `isProven` accepts. */
  readonly surplus: ReadonlySet<Refused>
}

interface Rule {
  readonly name: string
  readonly applies: (refused: Refused, facts: Facts) => boolean
}

/** Whether the log shows which secret or token the node was missing. */
const showsLack = ({ request }: Refused, { evidence, sources }: KindFacts): boolean =>
  (evidence.showsSecrets && lacksSecret(request, sources)) || (evidence.showsTokens && lacksToken(request, sources))

/**
 * An unknown new token proves lag only if some of these requests were accepted. Otherwise the token may simply not be
 * allowed to send them.
 */
const isProven = (refused: Refused, facts: KindFacts): boolean =>
  refused.role === 'standby' &&
  showsLack(refused, facts) &&
  (facts.evidence.accepted > 0 || !lacksToken(refused.request, facts.sources))

/** Lag has certainly caused a refusal to which one of these rules applies. */
const CERTAIN_RULES: readonly Rule[] = [
  { name: 'proven-lack', applies: isProven },
  {
    // Without a related write, the standby may have a fault of its own, such as a database that it cannot reach.
    name: 'surplus-after-write',
    applies: (refused, { group, surplus }) => surplus.has(refused) && group.isExcessCertain && refused.write !== null,
  },
]

/** Lag has likely caused any other refusal to which one of these rules applies. */
const LIKELY_RULES: readonly Rule[] = [
  { name: 'surplus', applies: (refused, { surplus }) => surplus.has(refused) },
  { name: 'unproven-lack', applies: showsLack },
  {
    name: 'unknown-node',
    applies: ({ request, role }, { sources }) => role === 'unknown' && mayLackWrite(request, sources),
  },
  {
    name: 'no-control',
    applies: ({ request }, { evidence, sources }) => !evidence.hasControl && mayLackEngineWrite(request, sources),
  },
  {
    name: 'close-to-write',
    applies: (refused, { evidence, group }) =>
      !group.isShared && evidence.accepted > 0 && group.followsWrites && isClose(refused),
  },
  {
    name: 'deciding-write',
    applies: ({ request }, { group, sources }) => !group.hasOtherCause && mayLackWrite(request, sources),
  },
]

export interface Blamed extends Refused {
  readonly rule: string
}

interface Verdicts {
  readonly certain: readonly Blamed[]
  readonly likely: readonly Blamed[]
}

export function judgeKind(kind: RequestKind, sources: JudgingSources): Verdicts {
  const evidence = collectEvidence(kind, sources)
  const verdicts = groupRefusals(evidence, sources).map((group) => judgeGroup(group, { evidence, sources }))
  return {
    certain: verdicts.flatMap(({ certain }) => certain),
    likely: [...blamePossibleRetries(kind, sources), ...verdicts.flatMap(({ likely }) => likely)],
  }
}

/**
 * Blames lag for the errors after a related write that the client may have got and retried. The standby may instead
 * have forwarded such a request, so these errors stay out of the statistics.
 */
const blamePossibleRetries = ({ rows }: RequestKind, sources: JudgingSources): readonly Blamed[] =>
  rows
    .filter((row) => sources.doubtful.has(row) && mayLackWrite(sources.log.at(row), sources))
    .map((row) => ({ ...toRefused(sources.log.at(row), sources), rule: 'possible-retry' }))

function judgeGroup(group: RefusalGroup, kindFacts: KindFacts): Verdicts {
  const proven = group.candidates.filter((one) => isProven(one, kindFacts))
  // If the active node also returns an error, the statistics blame lag only for the refusals above that node's rate.
  const surplus = group.candidates
    .filter((one) => one.role === 'standby' && !isProven(one, kindFacts))
    .toSorted((a, b) => (a.write?.age ?? Number.MAX_VALUE) - (b.write?.age ?? Number.MAX_VALUE))
    .slice(0, Math.max(0, group.excess - proven.length))
  const facts = { ...kindFacts, group, surplus: new Set(surplus) }
  const certain = applyRules(CERTAIN_RULES, [...proven, ...surplus], facts)
  const decided = new Set(certain.map(({ request }) => request))
  const undecided = group.candidates.filter(({ request }) => !decided.has(request))
  return { certain, likely: applyRules(LIKELY_RULES, undecided, facts) }
}

/** Returns the refusals to which a rule applies, each with the name of the first such rule. */
const applyRules = (rules: readonly Rule[], refusals: readonly Refused[], facts: Facts): readonly Blamed[] =>
  refusals.flatMap((refused) => {
    const rule = rules.find(({ applies }) => applies(refused, facts))
    return rule === undefined ? [] : [{ ...refused, rule: rule.name }]
  })
