/**
 * Builds the HTML page templates from the compiled sources. Each page is one file with its script, styles, fonts and
 * any simulator inlined, because a page that is opened as a local file cannot load other files.
 *
 * `npm run build` and `update-pages.ts` run this file. It rewrites the templates in dist/ only if one of their inputs
 * has changed.
 */

import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, relative, resolve } from 'node:path'
import { PAGE_FOLDER as ROOT, runStep, writeWhole, type BuildStep } from './build-steps.ts'
import { bundle, type Bundle } from './bundle.ts'
import { collectLicenses } from './licenses.ts'

/** The folder with the style sheets, which are concatenated in the order of their file names. */
const STYLES = join(ROOT, 'src/style')
/** Editors and file managers leave other files in the folder, such as `.DS_Store` and `._base.css`. */
const isStyleSheet = (name: string): boolean => name.endsWith('.css') && !name.startsWith('.')
/** Reads a style sheet without its comments and indentation. */
const readStyleSheet = (name: string): string =>
  readFileSync(join(STYLES, name), 'utf8').replaceAll(/\/\*.*?\*\/|^ +|(?<=[{};])\n */gms, '')
const isOfConsole = (style: string): boolean => style.includes('console')
const isOfGrade = (style: string): boolean => style.includes('grade')
const require = createRequire(import.meta.url)
const INTER = require.resolve('@fontsource-variable/inter/files/inter-latin-wght-normal.woff2')
const MONO = require.resolve('@fontsource-variable/jetbrains-mono/files/jetbrains-mono-latin-wght-normal.woff2')

const FONT_FILES = [INTER, MONO].map((file) => relative(ROOT, file))
/**
 * The files that are inputs of every build step: the code of the build itself, and the package.json that has the
 * versions of its tools.
 */
const TOOLS = ['build/dist/main.js', 'build/dist/bundle.js', 'build/dist/licenses.js', 'package.json']

/** The characters that the pages use. The embedded fonts are reduced to `ASCII`, and for the text font also `SIGNS`. */
const ASCII = Array.from({ length: 95 }, (_, at) => String.fromCodePoint(32 + at)).join('')
const SIGNS = '·×–—‘’“”…←→−≤≥‹›'

/**
 * The OpenType features that browsers apply by default, and those that the style sheets switch on. Any other feature
 * would only add glyphs that no page shows.
 */
const TEXT_FEATURES = ['calt', 'ccmp', 'clig', 'kern', 'liga', 'locl', 'mark', 'mkmk', 'rlig', 'rvrn', 'cv11', 'tnum']
/** The style sheet switches off the ligatures of code, which make up half of that font. */
const CODE_FEATURES = TEXT_FEATURES.filter((feature) => !['calt', 'clig', 'liga'].includes(feature))

interface Subset {
  readonly text: string
  readonly weights: number | { readonly min: number; readonly max: number }
  readonly features: readonly string[]
}

async function font(family: string, file: string, { text, weights, features }: Subset): Promise<string> {
  const { default: subset } = await import('subset-font')
  const options = { targetFormat: 'woff2', variationAxes: { wght: weights }, keepFeatures: features } as const
  const bytes = await subset(readFileSync(file), text, options)
  const url = `data:font/woff2;base64,${bytes.toString('base64')}`
  return `@font-face{font-family:'${family}';font-weight:100 900;src:url(${url}) format('woff2')}`
}

const hash = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`

async function makeFonts(): Promise<BuildStep<string>> {
  const inter = await font('Inter', INTER, {
    text: ASCII + SIGNS,
    weights: { min: 400, max: 650 },
    features: TEXT_FEATURES,
  })
  const mono = await font('JetBrains Mono', MONO, { text: ASCII, weights: 400, features: CODE_FEATURES })
  return { result: inter + mono, inputs: FONT_FILES }
}

async function makePages(): Promise<BuildStep<null>> {
  const styles = readdirSync(STYLES).filter(isStyleSheet).toSorted()
  const inputs = ['src/style', ...styles.map((name) => `src/style/${name}`), 'dist/render-page.js']
  async function makePart<Result>(name: string, make: () => Promise<BuildStep<Result>>): Promise<Result> {
    const step = await runStep(name, async () => {
      const made = await make()
      return { result: made.result, inputs: [...made.inputs, ...TOOLS] }
    })
    inputs.push(...step.inputs)
    return step.result
  }
  const fonts = await makePart('fonts', makeFonts)
  const style = (names: readonly string[]): string => fonts + names.map(readStyleSheet).join('')
  const simulator = await makePart('simulator', () => bundle(join(ROOT, 'dist/simulator/worker.js')))
  const playground = await makePart('playground', () => bundle(join(ROOT, 'dist/main.js')))
  const grade = await makePart('grade', () => bundle(join(ROOT, 'dist/grade/main.js')))
  const live = await makePart('console', () => bundle(join(ROOT, 'dist/console/main.js'), { keepsFaultHelp: true }))
  // Record the bundled files for the build of the npm package, which contains the pages and so needs their license
  // notices too.
  const files = [...FONT_FILES, ...[simulator, playground, grade, live].flatMap((each) => each.files)]
  writeWhole(join(ROOT, 'dist/bundled-files.json'), JSON.stringify(files))
  await write('template.html', {
    script: playground,
    style: style(styles.filter((name) => !isOfConsole(name) && !isOfGrade(name))),
    simulator,
    // This page works offline, so its Content Security Policy forbids all connections.
    connect: "'none'",
  })
  await write('grade.html', {
    script: grade,
    style: style(styles.filter((name) => !isOfConsole(name))),
    simulator: NO_SCRIPT,
    connect: "'none'",
  })
  await write('console.html', {
    script: live,
    style: style(styles),
    simulator: NO_SCRIPT,
    connect: "'self'",
  })
  const pages = ['dist/template.html', 'dist/grade.html', 'dist/console.html']
  return { result: null, inputs: [...new Set(inputs)], outputs: pages }
}

const NO_SCRIPT: Bundle = { code: '', files: [] }

type Parts = Readonly<Record<'script' | 'simulator', Bundle> & Record<'style' | 'connect', string>>

async function write(name: string, { script, style, simulator, connect }: Parts): Promise<void> {
  const { APP_MARK, DATA_MARK } = await import('@fourtwelve/page')
  const licenses = collectLicenses(
    [...FONT_FILES, ...script.files, ...simulator.files].map((file) => resolve(ROOT, file)),
  )
  if (/<\/script|<!--/i.test(licenses)) throw new Error(`a license in ${name} would break its script element`)
  const policy = [
    "default-src 'none'",
    `script-src ${hash(script.code)}`,
    `style-src ${hash(style)}`,
    'font-src data:',
    'img-src data:',
    'worker-src blob:',
    `connect-src ${connect}`,
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ')
  writeWhole(
    join(ROOT, 'dist', name),
    `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<title>fourtwelve</title>
<style>${style}</style>
</head>
<body>
<div id="app">${APP_MARK}</div>
<script type="application/json" id="data">${DATA_MARK}</script>
<script>${script.code}</script>
<script type="text/plain" id="simulator">${simulator.code}</script>
<script type="text/plain" id="licenses">
This page contains fourtwelve (Apache-2.0), and the following libraries and fonts.

${licenses}</script>
</body>
</html>
`,
  )
}

await runStep('pages', makePages)
