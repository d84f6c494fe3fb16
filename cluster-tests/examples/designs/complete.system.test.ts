/** Every example of docs/examples/designs is run by a test here and linked from docs/install/designs.md. */
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'

const docs = join(import.meta.dirname, '../../../docs')
const page = readFileSync(join(docs, 'install/designs.md'), 'utf8')
const tests = globSync(join(import.meta.dirname, '*.test.ts')).map((file) => readFileSync(file, 'utf8'))

for (const file of readdirSync(join(docs, 'examples/designs')))
  test(`${file} has a test and a link`, (t) => {
    t.true(page.includes(`(../examples/designs/${file})`))
    t.true(tests.some((text) => text.includes(`'designs/${file.replace('.yaml', '')}'`)))
  })
