/** A command line loads only what it calls, and behaves as if all commands were loaded. */
import test from 'ava'
import type { Command } from 'commander'
import { commandIndex } from './command-index.ts'
import { runProgram } from './core/root-command.ts'
import type { Terminal } from './core/terminal.ts'
import { makeProgram, runCli } from './program.ts'

const silent = { env: {} } as Terminal
const namesOf = (program: Command): string[] => program.commands.map((command) => command.name())

async function outputOf(run: (terminal: Terminal) => Promise<number>): Promise<string> {
  let text = ''
  const code = await run({ ...silent, out: (out) => void (text += out), err: (err) => void (text += `err: ${err}`) })
  return `${text}exit ${code}`
}

test('status loads only its own topic, also after global options', async (t) => {
  for (const line of ['status', 'help status', '--json status', '--dir site status', '--ca=site --json status -h'])
    t.deepEqual(namesOf(await makeProgram(silent, line.split(' '))), ['status', 'vip'], line)
})

test('the list of commands loads none of them', async (t) => {
  for (const argv of [[], ['help'], ['--help'], ['--json', '-h']]) {
    const { commands } = await makeProgram(silent, argv)
    t.is(commands.length, commandIndex.length)
    t.deepEqual(commands.flatMap(namesOf), [])
  }
})

test('help, suggestions, aliases and completion are the same as with all commands loaded', async (t) => {
  const lines = [
    '--help',
    '-h',
    'help',
    '--json',
    '--dir',
    '--help status',
    '--jsno status',
    '--json=1 status',
    '-V status',
    'stauts',
    'help stauts',
    'help help',
    'constructor',
    'status --jsno',
    'config aply',
    'config revert -h',
    'help site',
    '-- status -h',
    'completion bash',
    'completion zsh',
    'completion fish',
    ...commandIndex.map(({ name }) => `${name} --help`),
  ]
  for (const argv of [[], ...lines.map((line) => line.split(' '))]) {
    const expected = await outputOf((terminal) => runProgram(makeProgram, argv, terminal))
    t.is(await outputOf((terminal) => runCli(argv, terminal)), expected, argv.join(' '))
  }
  t.regex(await outputOf((terminal) => runCli(['stauts'], terminal)), /Did you mean status\?/)
})
