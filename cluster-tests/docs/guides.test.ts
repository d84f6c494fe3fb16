/** The guides are read in a hurry, so their commands and ports must be those of the code. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { apiPort, nodePort } from '../../appliance-image/settings/rules.ts'
import { processTerminal } from '../../node/cli/core/process-terminal.ts'
import { makeProgram } from '../../node/cli/program.ts'
import { fieldMetadata } from '../../node/config/field-metadata.ts'

const docs = join(import.meta.dirname, '../../docs')
const read = (file: string): string => readFileSync(join(docs, file), 'utf8')

test('every command and option in the guides exists', (t) => {
  const program = makeProgram(processTerminal())
  for (const file of globSync('guides/*.md', { cwd: docs })) {
    for (const [line, rest = ''] of read(file).matchAll(/(?:`|^ *)haechi (?:--dir \S+ )?([^`#\n]+)/gm)) {
      let command = program
      for (const word of rest.trim().split(/ +/)) {
        if (word.startsWith('-')) {
          const options = [...program.options, ...command.options]
          t.true(
            options.some(({ long, short }) => word === long || word === short),
            `${file}: ${line}`,
          )
        } else if (command.commands.length > 0) {
          const next = command.commands.find((one) => one.name() === word)
          t.truthy(next, `${file}: ${line}`)
          command = next!
        }
      }
    }
  }
})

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
