/** Puts data into the page, with its first view drawn, so that it is complete before any script runs. */

import { renderToString } from 'preact-render-to-string'
import { createApp } from './app.tsx'
import { createConsoleApp } from './console/app.tsx'
import { createGradeApp } from './grade/grade-view.tsx'
import type { PageData } from './page-data.ts'

/** These placeholders are in the HTML template that the build creates. */
export const APP_MARK = '<!-- app -->'
export const DATA_MARK = '<!-- data -->'
/**
 * Matches the simulator's code, which is most of the template. The reports that simulate nothing drop it.
 */
const SIMULATOR = /(?<=<script type="text\/plain" id="simulator">)[^]*?(?=<\/script>)/

/** The console and the report of `grade` have templates of their own. */
export function renderPage(template: string, data: PageData): string {
  const { view } =
    data.view === 'console'
      ? createConsoleApp(data)
      : data.view === 'grade'
        ? createGradeApp(data)
        : createApp(data, null)
  const app = renderToString(view)
  const page = data.view === 'probe' || data.view === 'bench' ? template.replace(SIMULATOR, '') : template
  // The replacements are functions, because `replace` would expand patterns such as `$&` in a string.
  return page.replace(APP_MARK, () => app).replace(DATA_MARK, () => escapeScript(JSON.stringify(data)))
}

/** Escapes `<`, because only `</script` and `<!--` have a special meaning inside a script element. */
const escapeScript = (json: string): string => json.replaceAll('<', String.raw`\u003c`)
