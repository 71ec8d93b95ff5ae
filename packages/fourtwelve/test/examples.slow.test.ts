/** The examples in other languages and for containers. One is skipped, with a message, if its language is missing. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { COMMAND_MS_MAX, copyExample, folder, installPacked, run } from './packed-package.ts'

beforeAll(() => installPacked(), COMMAND_MS_MAX)
const options = { timeout: COMMAND_MS_MAX }

const CLIENTS = new URL('../../../test/clients/', import.meta.url).pathname
const readExample = (name: string): string => readFileSync(new URL(`../examples/${name}`, import.meta.url), 'utf8')

/** Skips the test with a message if a command fails. */
async function needs(line: string, skip: (why: string) => void): Promise<void> {
  if ((await run(line)).code === 0) return
  const why = `\`${line}\` does not work on this machine`
  console.info(`skipped: ${why}`)
  skip(why)
}

/** The command at the top of an example. */
const commandIn = (name: string): string => /npx fourtwelve exec [^"\n]+/.exec(readExample(name))?.[0] ?? ''

test('pytest with hvac, with the command of the GitHub Actions workflow', options, async ({ skip }) => {
  await needs('python3 -c "import venv, ensurepip"', skip)
  await run(`python3 -m venv venv && venv/bin/pip install --quiet --requirement ${CLIENTS}python/requirements.txt`)
  copyExample('test_vault.py')
  const { jobs } = parse(readExample('github-actions.yaml')) as {
    readonly jobs: { readonly test: { readonly steps: readonly { readonly run?: string }[] } }
  }
  for (const line of [commandIn('test_vault.py'), jobs.test.steps.at(-1)?.run ?? ''])
    expect((await run(line, [join(folder, 'venv/bin')])).out).toMatch(/^=+ 2 passed in /m)
})

test('go test with the client of HashiCorp', options, async ({ skip }) => {
  await needs('go version', skip)
  mkdirSync(join(folder, 'go'))
  copyExample('vault_test.go', 'go/vault_test.go')
  for (const file of ['go.mod', 'go.sum']) writeFileSync(join(folder, 'go', file), readFileSync(`${CLIENTS}go/${file}`))
  const { code, out } = await run(`cd go && ${commandIn('vault_test.go')} -v`)
  expect(out).toMatch(/^--- PASS: TestMyClientSurvivesA412 [^]*^--- PASS: TestMyClientSurvivesAFailover /m)
  expect(code).toBe(0)
})

const POM = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>example</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>5.13.4</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.5.4</version>
      </plugin>
    </plugins>
  </build>
</project>
`

test('JUnit', options, async ({ skip }) => {
  await needs('java --version && mvn --version', skip)
  mkdirSync(join(folder, 'java/src/test/java'), { recursive: true })
  copyExample('VaultTest.java', 'java/src/test/java/VaultTest.java')
  writeFileSync(join(folder, 'java/pom.xml'), POM)
  expect((await run(`cd java && ${commandIn('VaultTest.java')} --batch-mode`)).out).toMatch(/Tests run: 2, Failures: 0/)
})

test('the command of the Dockerfile, and the health check of compose.yaml', options, async () => {
  const [, words = ''] = /^CMD (.+)$/m.exec(readExample('Dockerfile')) ?? []
  const command = (JSON.parse(words) as readonly string[]).join(' ')
  const { services } = parse(readExample('compose.yaml')) as {
    readonly services: { readonly vault: { readonly healthcheck: { readonly test: readonly string[] } } }
  }
  const check = services.vault.healthcheck.test.slice(1).join(' ')
  const { code, out } = await run(
    `export FOURTWELVE_READY_FILE=ready.json
     fourtwelve ${command} --port 0 --ready-file ready.json > serve.log 2>&1 &
     for i in $(seq 100); do sleep 0.2; ${check} > status.log 2>&1 && break; done
     kill $!; wait $!; cat status.log`,
    [join(folder, 'node_modules/.bin')],
  )
  expect(out).toMatch(/^n0 .* active /m)
  expect(code).toBe(0)
})

test('the Dockerfile and the workflows install the packed file', options, async () => {
  const [line, ...others] = ['Dockerfile', 'github-actions.yaml', 'several-machines.github.yaml'].map(
    (name) => /npm install .+/.exec(readExample(name))?.[0],
  )
  expect(others).toEqual([line, line])
  // In the root directory, npx can find only the global one.
  const { out } = await run(
    `export npm_config_prefix=${folder}/global && ${line} && cd / && npx --offline fourtwelve --version`,
  )
  expect(out).toMatch(/^\d+\.\d+\.\d+$/m)
})
