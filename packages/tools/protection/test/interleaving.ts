/** Two runs overlap with each other, and with the user's own applies and logins. */

import * as fc from 'fast-check'
import { expect } from 'vitest'
import { createProject, TOKEN_FILE } from './project.ts'

/** Maps each state to the command that writes `$TEXT` to it. Only the first state is found before the command runs. */
const COMMANDS = {
  'a/terraform.tfstate': 'tofu -chdir=a apply',
  '../outside/terraform.tfstate': 'cd ../outside; tofu apply',
  '../flag.json': 'tofu apply -state=../flag.json',
  '../backend.json': 'tofu -chdir=b init -backend-config=dev.hcl; tofu -chdir=b apply',
}
const FILES = [...Object.keys(COMMANDS), TOKEN_FILE]
const CONFIGURATIONS = {
  'a/main.tf': '',
  '../outside/main.tf': '',
  'b/main.tf': '',
  'b/dev.hcl': 'path = "../../backend.json"',
}
/** This program writes files as OpenTofu does, which is too slow for hundreds of calls. */
const TOFU = `if [ "$2" = init ]; then
  mkdir -p b/.terraform
  echo '{"backend":{"type":"local","config":{"path":"../../backend.json"}}}' > b/.terraform/terraform.tfstate
else printf %s "$TEXT" > "$STATE"; fi`

const anyRun = fc.constantFrom('first', 'second')
const anyFile = fc.constantFrom(...FILES)
const anyStep = fc.oneof(
  { weight: 1, arbitrary: fc.record({ who: fc.constant('user'), does: fc.constant('write'), file: anyFile }) },
  { weight: 3, arbitrary: fc.record({ who: anyRun, does: fc.constant('write'), file: anyFile }) },
  { weight: 2, arbitrary: fc.record({ who: anyRun, does: fc.constantFrom('next-trial', 'next-trial', 'end') }) },
)

export async function checkInterleaving(existing, steps) {
  const initial = Object.fromEntries(existing.map((file) => [file, `original ${file}`]))
  const project = createProject({ ...initial, ...CONFIGURATIONS })
  const { at, read, said } = project
  project.installTofu(TOFU)
  const running = new Map()
  const writtenByUser = new Set()
  const writtenByRuns = new Set()
  const replacedTexts = []

  /** Runs an action of the protection, and checks the files that it changes. */
  function watch(action, isBetweenTrials = false) {
    const before = FILES.map(read)
    action()
    for (const [index, file] of FILES.entries()) {
      if (read(file) === before[index]) continue
      expect(writtenByRuns).toContain(file)
      if (file === TOKEN_FILE) expect(before[index] ?? '').not.toMatch(/^user/)
      // Between two trials of `grade`, a token of the test cluster is removed without a backup, as it is useless.
      const isWorthless = isBetweenTrials && file === TOKEN_FILE && /^(?:first|second)/.test(before[index])
      if (before[index] !== null && !isWorthless) replacedTexts.push(before[index])
    }
  }

  /**
   * Writes a state through the wrapper, and checks that the user's content in it has a copy by then. Returns false if
   * the call is refused, which needs a state that was not found at the start, and has been written since.
   */
  async function apply({ env }, file, text, wasWritten) {
    const before = read(file)
    const { code, err } = await project.shell({ env: { ...env, TEXT: text, STATE: at(file) } }, COMMANDS[file])
    const isRefused = wasWritten && file !== FILES[0] && err.includes('before fourtwelve had a copy')
    expect([code, read(file)]).toEqual(isRefused ? [1, before] : [0, text])
    if (isRefused) return false
    const copies = project.readCopies().map((copy) => copy.text)
    if (/^(?:user|original)/.test(before)) expect(copies).toContain(before)
    return true
  }

  try {
    for (const [number, { who, does, file }] of steps.entries()) {
      const text = `${who} ${number}`
      if (who === 'user') {
        project.write(file, text)
        writtenByUser.add(file)
        continue
      }
      if (!running.has(who)) watch(() => running.set(who, { protection: project.protect('make') }))
      const run = running.get(who)
      if (does === 'write') {
        const wasWritten = writtenByUser.has(file) || writtenByRuns.has(file)
        if (file === TOKEN_FILE) project.logIn(run.protection, text)
        else if (!(await apply(run.protection, file, text, wasWritten))) run.isRefused = true
        if (!run.isRefused) writtenByRuns.add(file)
      }
      if (does === 'next-trial') watch(() => (run.reset ??= run.protection.endSetup())(), true)
      // A refusal ends a run of `grade`.
      if (does === 'end' || run.isRefused) {
        watch(run.protection.end)
        running.delete(who)
      }
    }
  } finally {
    for (const { protection } of running.values()) watch(protection.end)
  }

  for (const text of replacedTexts) {
    const namedCopies = project.readCopies().filter(({ run }) => said.some((message) => message.includes(run)))
    expect(namedCopies.map((copy) => copy.text)).toContain(text)
  }
  for (const file of FILES) if (!writtenByUser.has(file)) expect(read(file)).toBe(initial[file] ?? null)
  return project
}

export const TITLE =
  'a file that only the user wrote is untouched, one that only runs wrote is restored, and all replaced content has a named copy'

const anySteps = fc.array(anyStep, { maxLength: 16, size: 'max' })
export const interleavings = fc.asyncProperty(fc.subarray(FILES), anySteps, async (existing, steps) => {
  await checkInterleaving(existing, steps)
})
