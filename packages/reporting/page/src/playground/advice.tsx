/** The components that show the advice of `compare` on a page. */

import type { Snippet } from '@fourtwelve/comparison'
import { JOB_TERMS } from '@fourtwelve/text'
import type { JSX } from 'preact'
import { ClientTable } from '../frame/client-table.tsx'
import type { PageAdvice } from '../simulator/advise.ts'

export const Badge = ({ advice }: { readonly advice: PageAdvice }): JSX.Element => (
  <span class={advice.isSafe ? 'badge ok' : 'badge old'}>{advice.isSafe ? 'recommended' : 'best here'}</span>
)

export const SnippetsAndCost = ({
  code,
  cost,
}: {
  readonly code: readonly Snippet[]
  readonly cost: string
}): JSX.Element => (
  <>
    {code.map(({ where, tested, text }) => (
      <figure key={text}>
        <figcaption>
          In {where} (tested {tested})
        </figcaption>
        <pre tabIndex={0}>{text}</pre>
      </figure>
    ))}
    {cost === '' ? null : (
      <p class="cost">
        <b>Cost:</b> {cost}
      </p>
    )}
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

export const AdviceBody = ({ advice }: { readonly advice: PageAdvice }): JSX.Element => (
  <>
    <p>{`${advice.text} ${advice.scope} ${JOB_TERMS}`}</p>
    <Reasons advice={advice} />
    <OwnClients {...advice.ownClients} />
    <SnippetsAndCost {...advice} />
    {advice.warnings.map((warning) => (
      <p key={warning} class="warning">
        {warning}
      </p>
    ))}
  </>
)
