/** The components that show the advice of `compare` on a page. */

import type { Snippet } from '@fourtwelve/comparison'
import { JOB_TERMS } from '@fourtwelve/text'
import type { JSX } from 'preact'
import { keepUnits } from '../frame/keep-units.tsx'
import { ClientTable } from '../frame/client-table.tsx'
import { CodeBlock } from '../frame/copy.tsx'
import type { PageAdvice } from '../simulator/advise.ts'
import { shortenCost } from './shorten-cost.ts'

export const Badge = ({ advice }: { readonly advice: PageAdvice }): JSX.Element => (
  <span class={advice.isSafe ? 'badge ok' : 'badge old'}>{advice.isSafe ? 'recommended' : 'best here'}</span>
)

/** Shows the cost of a mitigation, or nothing if the text is empty. */
export const Cost = ({ text }: { readonly text: string }): JSX.Element | null =>
  text === '' ? null : (
    <p class="cost">
      <b>Cost:</b> {keepUnits(text)}
    </p>
  )

/** Shows the first sentences that `shortenCost` keeps, and folds the rest, which may warn of harm from a snippet. */
export function BriefCost({ text }: { readonly text: string }): JSX.Element {
  const { shown, folded } = shortenCost(text)
  return (
    <>
      <Cost text={shown} />
      {folded === '' ? null : (
        <details class="caveats">
          <summary>More caveats</summary>
          <p>{folded}</p>
        </details>
      )}
    </>
  )
}

export const Snippets = ({ code }: { readonly code: readonly Snippet[] }): JSX.Element => (
  <>
    {code.map(({ where, tested, text }) => (
      <CodeBlock key={text} title={`In ${where} (tested ${tested})`} text={text} />
    ))}
  </>
)

/** Shows the warning that the audit log contradicts the simulation's prediction, or nothing if the text is empty. */
export const Doubt = ({ text }: { readonly text: string }): JSX.Element | null =>
  text === '' ? null : <p class="warning doubt">{text}</p>

const OwnClients = ({ columns, cells, legend }: PageAdvice['ownClients']): JSX.Element | null =>
  cells.length === 0 ? null : (
    <section class="clients own" aria-label="Your clients" tabIndex={0}>
      <ClientTable titles={columns.map(({ title }) => title)} rows={cells} />
      {legend === '' ? null : <p class="key">{legend}</p>}
    </section>
  )

/** Shows why the mitigation won, and what to choose in other circumstances. */
const Reasons = ({ advice }: { readonly advice: PageAdvice }): JSX.Element => (
  <>
    {(advice.mitigation === null ? [] : advice.reasons)
      .filter(([label]) => label === 'Why' || label === 'Else')
      .map(([label, ...texts]) => (
        <p key={label}>
          <b>{label}:</b> {texts.join('. ')}
        </p>
      ))}
  </>
)

interface AdviceBodyProps {
  readonly advice: PageAdvice
  /** Whether to show the short form of the cost, as the playground does. A report shows the whole cost. */
  readonly isBrief?: boolean
}

export const AdviceBody = ({ advice, isBrief = false }: AdviceBodyProps): JSX.Element => (
  <>
    <p>{keepUnits(`${advice.text} ${advice.scope} ${JOB_TERMS}`)}</p>
    <Reasons advice={advice} />
    <OwnClients {...advice.ownClients} />
    <Snippets code={advice.code} />
    {isBrief ? (
      <BriefCost text={advice.reasons.find(([label]) => label === 'Cost')?.[1] ?? ''} />
    ) : (
      <Cost text={advice.cost} />
    )}
    {advice.warnings.map((warning) => (
      <p key={warning} class="warning">
        {warning}
      </p>
    ))}
  </>
)
