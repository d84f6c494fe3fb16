/** The command-line reference matches the commands. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { cliReference, cliReferenceFile } from './cli-reference.ts'
import { commandIndexFile, commandIndexSource } from './command-index.ts'

test('docs/reference/cli.md is up to date (node cluster-tests/docs/cli-reference.ts)', async (t) => {
  t.is(readFileSync(cliReferenceFile, 'utf8'), await cliReference())
})

test('node/cli/command-index.ts is up to date (node cluster-tests/docs/cli-reference.ts)', async (t) => {
  t.is(readFileSync(commandIndexFile, 'utf8'), await commandIndexSource())
})

test('the reference has nested commands, required options, defaults and exit codes', async (t) => {
  const text = await cliReference()
  t.regex(text, /^### haechi config apply$/m)
  t.regex(text, /^\| `-f, --file <file>` \| required: /m)
  t.regex(text, /^\| `--ttl <minutes>` \| .*\(default: 60\) \|$/m)
  t.regex(text, /^Exit codes: 0 /m)
})
