/** The bar at the top of every page. */

import type { ComponentChildren, JSX } from 'preact'

interface BarProps {
  readonly children?: ComponentChildren
  readonly actions?: ComponentChildren
}

/** `theme.ts` attaches the click handler of the theme button. */
export const Bar = ({ children, actions }: BarProps): JSX.Element => (
  <nav class="bar">
    <strong>fourtwelve</strong>
    {children}
    <span class="space" />
    {actions}
    <button type="button" id="theme">
      Dark
    </button>
  </nav>
)
