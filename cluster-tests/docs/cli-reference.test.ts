/** The command-line reference matches the commands. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { cliReference, cliReferenceFile } from './cli-reference.ts'

test('docs/reference/cli.md is up to date (node cluster-tests/docs/cli-reference.ts)', (t) => {
  t.is(readFileSync(cliReferenceFile, 'utf8'), cliReference())
})

test('the reference has nested commands, required options, defaults and exit codes', (t) => {
  const text = cliReference()
  t.regex(text, /^### haechi config apply$/m)
  t.regex(text, /^\| `-f, --file <file>` \| required: /m)
  t.regex(text, /^\| `--ttl <minutes>` \| .*\(default: 60\) \|$/m)
  t.regex(text, /^Exit codes: 0 /m)
})
