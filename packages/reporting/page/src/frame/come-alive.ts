/** Makes what is already in the page interactive. */

import { hydrate, type JSX } from 'preact'
import { startTheme } from './theme.ts'

export interface App {
  readonly view: JSX.Element
  /** Is called after the view has been hydrated. */
  readonly start: () => void
}

/**
 * Hydrates and starts the app. It waits for the whole document, because the simulator's code is at the end of the page.
 */
export function comeAlive(createApp: (data: unknown) => App): void {
  addEventListener('DOMContentLoaded', () => {
    const element = document.getElementById('app')
    if (element === null) throw new Error('the page has no #app')
    const { view, start } = createApp(JSON.parse(document.getElementById('data')?.textContent ?? ''))
    hydrate(view, element)
    // The title is set here and not in the file, because a command recognizes a page that it may replace by the title
    // `fourtwelve`.
    const subject = element.querySelector('.bar > span:not(.space, :has(*))')?.textContent ?? ''
    if (subject !== '') document.title = `${subject} - fourtwelve`
    start()
    startTheme()
  })
}
