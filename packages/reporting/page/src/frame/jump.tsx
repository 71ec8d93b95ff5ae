/** A button that looks like a link. */

import type { JSX } from 'preact'

interface JumpProps {
  readonly text: string
  /** With null, the button is not shown. */
  readonly onClick: (() => void) | null
}

export const Jump = ({ text, onClick }: JumpProps): JSX.Element | null =>
  onClick === null ? null : (
    <button type="button" class="jump" onClick={onClick}>
      {text}
    </button>
  )
