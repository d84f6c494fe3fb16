/** Every configuration change goes through `submitChange`, which takes only a checked plan (node/changes/README.md). */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { codeFiles, root } from './import-graph.ts'

const read = (file: string): string => readFileSync(join(root, file), 'utf8')

/** The commands that are based on a revision. They are read from the types, so that a new one is covered. */
const kinds = [...read('node/state/types.ts').matchAll(/kind: '([\w-]+)'[^}]*?expectRevision:/g)].map(
  ([, kind]) => kind,
)
const command = new RegExp(
  `(\\b(?:submitChange|commitAsCaller)\\(.*\\{\\s*)?\\bkind(?::| =) '(?:${kinds.join('|')})'`,
  'g',
)

/** Whether a command is built anywhere but in a call of `submitChange`, or of the API's wrapper around it. */
const bypasses = (text: string): boolean => text.matchAll(command).some(([, call]) => call === undefined)

test('configuration commands are built only as arguments of submitChange or commitAsCaller', (t) => {
  t.deepEqual(kinds, ['config-apply', 'config-edit', 'config-rollback', 'schedule-put', 'schedule-apply', 'restore'])
  const exempt = /\.test\.tsx?$|\/testing\/|^node\/state\//
  const writers = codeFiles().filter((file) => file.startsWith('node/') && !exempt.test(file))
  t.true(writers.includes('node/features/gslb/api.ts'))
  t.deepEqual(
    writers.filter((file) => bypasses(read(file))),
    [],
  )
})

test('a configuration command that is submitted directly or built in a variable is detected', (t) => {
  t.true(bypasses("context.submit({ kind: 'config-apply', document })"))
  t.true(bypasses("const change = { kind: 'restore' }"))
  t.false(bypasses("submitChange(host, plan, {\n  kind: 'config-apply',\n})"))
})
