/** The guides are read in a hurry, so their ports must be those of the code. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { apiPort, nodePort } from '../../appliance-image/settings/rules.ts'
import { fieldMetadata } from '../../node/config/field-metadata.ts'

const docs = join(import.meta.dirname, '../../docs')
const read = (file: string): string => readFileSync(join(docs, file), 'utf8')

test('the firewall tables have the default ports, and every port that the appliance opens', (t) => {
  const opened = [...read('reference/appliance-security.md').matchAll(/^\| (\d+) \|/gm)].map(([, port]) => port)
  t.true(opened.includes('179'))
  for (const ending of ['.md', '.ko.md'])
    for (const port of [apiPort, nodePort, fieldMetadata['/gslb/sites/[]/port'].default, ...opened])
      t.regex(
        read(`guides/firewall${ending}`) + read(`reference/ports${ending}`),
        new RegExp(`(TCP|UDP) ${port}\\b`),
        ending,
      )
})
