/** The advice of `compare`, in the order of its text. */

import type { Snippet } from '@fourtwelve/comparison'
import type { JSX } from 'preact'
import type { PageAdvice } from '../simulator/advise.ts'

export const Badge = ({ advice }: { readonly advice: PageAdvice }): JSX.Element => (
  <span class={advice.isSafe ? 'badge ok' : 'badge old'}>{advice.isSafe ? 'recommended' : 'best here'}</span>
)

export const LinesAndPrice = ({
  code,
  price,
}: {
  readonly code: readonly Snippet[]
  readonly price: string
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
    {price === '' ? null : (
      <p class="price">
        <b>Price:</b> {price}
      </p>
    )}
  </>
)

export const AdviceBody = ({ advice }: { readonly advice: PageAdvice }): JSX.Element => (
  <>
    <p>{advice.text}</p>
    <LinesAndPrice {...advice} />
    {advice.warnings.map((warning) => (
      <p key={warning} class="warning">
        {warning}
      </p>
    ))}
  </>
)
