/** Two runs overlap with each other, and with the user's own applies and logins. */

import fc from 'fast-check'
import { execFileSync } from 'node:child_process'
import { chmodSync } from 'node:fs'
import { expect, test } from 'vitest'
import { runs } from '../../../../test/random-runs.ts'
import { lacksOnWindows } from '../../../../test/skip.ts'
import { createProject, TOKEN_FILE } from './project.ts'

const FILES = ['a/terraform.tfstate', 'b/terraform.tfstate', TOKEN_FILE]
/** This program writes a state as `tofu apply` does. The real OpenTofu is too slow for hundreds of calls. */
const TOFU = '#!/bin/sh\nprintf %s "$3" > "${1#-chdir=}/terraform.tfstate"\n'

const anyRun = fc.constantFrom('first', 'second')
const anyFile = fc.constantFrom(...FILES)
const anyStep = fc.oneof(
  { weight: 1, arbitrary: fc.record({ who: fc.constant('user'), does: fc.constant('write'), file: anyFile }) },
  { weight: 3, arbitrary: fc.record({ who: anyRun, does: fc.constant('write'), file: anyFile }) },
  { weight: 2, arbitrary: fc.record({ who: anyRun, does: fc.constantFrom('next-trial', 'next-trial', 'end') }) },
)

function checkInterleaving(existing, steps) {
  const initial = Object.fromEntries(existing.map((file) => [file, `original ${file}`]))
  const project = createProject({ ...initial, 'a/main.tf': '', 'b/main.tf': '', '../bin/tofu': TOFU })
  const { at, read, said } = project
  chmodSync(at('../bin/tofu'), 0o700)
  project.env.PATH = at('../bin')
  const running = new Map()
  const writtenByUser = new Set()
  const writtenByRuns = new Set()
  const replacedTexts = []

  /** Runs an action of the protection, and checks the files that it changes. */
  function watch(action) {
    const before = FILES.map(read)
    action()
    for (const [index, file] of FILES.entries()) {
      if (read(file) === before[index]) continue
      expect(writtenByRuns).toContain(file)
      if (file === TOKEN_FILE) expect(before[index]).not.toMatch(/^user/)
      if (before[index] !== null) replacedTexts.push(before[index])
    }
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
        writtenByRuns.add(file)
        if (file === TOKEN_FILE) project.logIn(run.protection, text)
        else execFileSync('tofu', [`-chdir=${file[0]}`, 'apply', text], { cwd: at('.'), env: run.protection.env })
      }
      if (does === 'next-trial') watch(() => (run.reset ??= run.protection.endSetup())())
      if (does === 'end') {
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
}

test.skipIf(lacksOnWindows('shell syntax'))(
  'a file that only the user wrote is untouched, one that only runs wrote is restored, and all replaced content has a named copy',
  () =>
    fc.assert(fc.property(fc.subarray(FILES), fc.array(anyStep, { maxLength: 16, size: 'max' }), checkInterleaving), {
      numRuns: runs(40, 2000),
    }),
)
