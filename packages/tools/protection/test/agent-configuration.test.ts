/** Tests which files the configuration of Vault Agent and its templates name. */

import { existsSync } from 'node:fs'
import { relative } from 'node:path'
import { expect, test } from 'vitest'
import { readAgentConfiguration } from '../dist/agent-configuration.js'
import { readTemplate } from '../dist/agent-template.js'
import { createProject } from './project.ts'

function read(configuration: string, files: Record<string, string>, logs: string[] = []) {
  const { at } = createProject({ 'a.hcl': configuration, ...files })
  const found = readAgentConfiguration({ configurations: ['a.hcl'], logs, directory: at('.') })
  const existing = found.paths.filter(existsSync).map((path) => relative(at('.'), path).replaceAll('\\', '/'))
  return { ...found, existing: existing.toSorted() }
}

const FILES = { key: '', 'key.bak': '', other: '', 'db/vault-agent-cache.db': '', 'db/other': '' }
const KEY = ['key', 'key.bak']

test.each([
  ['a_later_block "x" { any_setting = [{ deep = ["key"] }] }', KEY],
  ['{"a_later_block": [{"x": {"any_setting": "key"}}]}', KEY],
  ['cache { persist { path = "db" } }', ['db/vault-agent-cache.db']],
  [String.raw`template { contents = "{{ .Key | writeToFile \"key\" \"\" \"\" \"0600\" }} \"other\"" }`, KEY],
  ['template {\r\n contents = <<END\r\n{{ writeToFile `key` }}\r\nEND\r\n}', KEY],
  ['template { source = "a.tpl", left_delimiter = "[[", right_delimiter = "]]" }', ['a.tpl', ...KEY]],
  ['log_file = "other"\nexec { command = ["tail", "other", "key"] }', KEY],
  ['template { destination = "/dev/stdout" }', []],
])('%j names %j', (configuration, expected) => {
  const { existing, obstacles } = read(configuration, { ...FILES, 'a.tpl': '[[ writeToFile "key" ]]{{ "other" }}' })
  expect([existing, obstacles]).toEqual([expected, []])
})

test('the file of -log-file is left alone', () => {
  expect(read('a = ["key", "other"]', FILES, ['other']).existing).toEqual(KEY)
})

test.each([
  ['template { command = "reload" }', 1],
  ['template { exec { command = ["reload"] } }', 1],
  [String.raw`template { contents = "{{ plugin \"reload\" }}" }`, 1],
  ['template { command = "", contents = "plugin" }', 0],
])('%j has %i files with commands', (configuration, count) => {
  expect(read(configuration, {}).withCommands).toHaveLength(count)
})

test.each([
  ['{{ .Key | writeToFile $path "" "" "0600" }}', true],
  ['{{ writeToFile (printf "%s.key" .Name) "" "" "0600" .Key }}', true],
  ['{{ "}}" | writeToFile .Path }}', true],
  [`{{ '"' | writeToFile .Path "" }}`, true],
  ['{{ "key" | writeToFile }}{{ "other" }}', true],
  [String.raw`{{ writeToFile "\x6bey" }}`, true],
  ['{{- .Key | writeToFile\n  "key" "" "" "0600" -}}', false],
  ['writeToFile $path {{/* writeToFile $path }} */}}', false],
  ['{{ .writeToFile $writeToFile "writeToFile" }}', false],
  ['{{ "unfinished', false],
])('%j writes to a computed path: %s', (text, expected) => {
  expect(readTemplate(text).writesComputedPath).toBe(expected)
})
