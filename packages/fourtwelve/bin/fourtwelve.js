#!/usr/bin/env node
// npm links a bin only if its file exists at install time, so this entry is checked in and imports the build.
// The package has another one: build/src/start/bin.ts.
import module from 'node:module'
import { join } from 'node:path'

// What was compiled once need not be compiled again, where Node can keep it (22.8 and later). Its default directory is in
// the temporary one, which other users can write to. Threads find it by the environment.
const kept = module.enableCompileCache?.(join(import.meta.dirname, '../dist/compile-cache'))
if (kept?.directory !== undefined) process.env.NODE_COMPILE_CACHE ??= kept.directory

const { main } = await import('../dist/main.js')
process.exitCode = await main(process.argv.slice(2))
