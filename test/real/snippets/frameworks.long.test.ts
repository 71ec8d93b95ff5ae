/** `grade` recognizes Ansible, Spring and the Java driver, and its lines make each pass. They are too heavy for CI. */

import { SNIPPETS, writeSidecarSnippet } from '@fourtwelve/comparison'
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { grade } from '../../../packages/tools/grader/test/run-grade.ts'
import { ANSIBLE, build, cleanEnvironment, JAVA, PROXY, SPRING, whyNot } from '../clients/clients.ts'
import { CONFIG } from '../clients/cluster-for-clients.ts'
import { saveFile } from '../../kit/folders.ts'
import { shouldSkip } from '../../kit/skip.ts'

const readClient = (file: string) => readFileSync(new URL(`../clients/${file}`, import.meta.url), 'utf8')

function gradeIn(trials: string, words: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const flags = ['--config', CONFIG, '--timeout', '5m', '--no-token', '--only', trials]
  return grade(flags, words, { ...cleanEnvironment(), CLIENT_TASK: 'job', ...env })
}

const [noAnsible, noJava, noSpring, noProxy] = await Promise.all([
  whyNot(ANSIBLE),
  whyNot(JAVA),
  whyNot(SPRING),
  whyNot(PROXY),
])

describe('the lines for', () => {
  test.skipIf(shouldSkip(noAnsible))('Ansible', async () => {
    await build(ANSIBLE)
    const play = (lines: string) => [
      ...ANSIBLE.run,
      saveFile('play.yaml', `-\n${(readClient('ansible/play.yaml') + lines).replaceAll(/^/gm, '  ')}`),
    ]
    const before = await gradeIn('crash', play(''))
    expect([before.report.client, before.trials['crash']?.fix?.lines]).toEqual(['ansible', SNIPPETS.ansibleRetry])
    const trials = 'new-token,long-lag,step-down,crash,rate-limit,overload,bad-login'
    const { results } = await gradeIn(trials, play(SNIPPETS.ansibleRetry.text))
    expect(new Set(Object.values(results))).toEqual(new Set(['pass']))
  })

  test.skipIf(shouldSkip(noJava))('the Java driver', async () => {
    await build(JAVA)
    const before = await gradeIn('new-token', JAVA.run)
    expect([before.report.client, before.trials['new-token']?.fix?.lines]).toEqual(['java', SNIPPETS.javaRetry])
    expect(readClient('java/src/main/java/Main.java')).toContain(SNIPPETS.javaRetry.text.split('\n').at(-1))
    const { results } = await gradeIn('new-token,long-lag,bad-login', JAVA.run, { CLIENT_SETTING: 'after-login' })
    expect(new Set(Object.values(results))).toEqual(new Set(['pass']))
  })

  test.skipIf(shouldSkip(noSpring ?? noProxy))('Spring', async () => {
    await build(SPRING)
    const before = await gradeIn('step-down', SPRING.run)
    expect([before.report.client, before.trials['step-down']?.fix?.lines]).toEqual(['spring', SNIPPETS.springProxy])
    expect(before.trials['step-down']?.output).toContain('It has started without')
    // The Proxy of the test has a free port, which it passes on as VAULT_ADDR.
    const properties = SNIPPETS.springProxy.text.replace(/http:.*/, '$${VAULT_ADDR}')
    const env = { SPRING_CONFIG_ADDITIONAL_LOCATION: saveFile('application.properties', properties) }
    const alone = await gradeIn('step-down', SPRING.run, env)
    expect(alone.trials['step-down']?.output).not.toContain('It has started without')
    const proxied = { ...env, SIDECAR_SNIPPET: writeSidecarSnippet('proxy', 'retry').text }
    const { results } = await gradeIn('new-token,crash', [...PROXY.run, ...SPRING.run], proxied)
    expect(new Set(Object.values(results))).toEqual(new Set(['pass']))
  })
})
