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
    t.deepEqual(namesOf(await makeProgram(silent, line.split(' '))), ['status', 'vip', 'help'], line)
})

test('the list of commands loads none of them', async (t) => {
  for (const argv of [[], ['help'], ['help', '--all'], ['--help'], ['--json', '-h']]) {
    const { commands } = await makeProgram(silent, argv)
    t.is(commands.filter((command) => command.name() !== 'help').length, commandIndex.length)
    t.deepEqual(commands.flatMap(namesOf), [])
  }
})

const printed = (line: string): Promise<string> => outputOf((terminal) => runCli(line.split(' '), terminal))
const listedIn = (help: string): string[] => help.match(/(?<=^ {2})[a-z][a-z-]*/gm) ?? []

test('--help fits 24 lines of 80 columns, names only real commands and every global option', async (t) => {
  const help = await printed('--help')
  const lines = help.split('\n')
  t.is(lines.at(-1), 'exit 0')
  t.true(lines.length <= 24, `${lines.length} lines with the prompt`)
  for (const line of lines) t.true(line.length <= 80, line)
  const program = await makeProgram(silent, [])
  t.true(listedIn(help).includes('status'))
  for (const name of listedIn(help)) t.true(namesOf(program).includes(name), name)
  for (const { long } of program.options) t.true(help.includes(long!), long)
  t.true(help.includes('haechi help --all'))
  for (const line of ['help', '-h']) t.is(await printed(line), help, line)
})

test('help --all lists every command, the global options and the exit codes', async (t) => {
  const help = await printed('help --all')
  t.deepEqual(listedIn(help).toSorted(), [...commandIndex.map(({ name }) => name), 'help'].toSorted())
  t.regex(help, /^ {2}--server <url> [^]*^Exit codes: 0 .*\nexit 0$/m)
})

test('help COMMAND prints the help of that command, and an unknown command is a usage error', async (t) => {
  for (const name of ['status', 'config', 'sign-url', 'help']) {
    const help = await printed(`help ${name}`)
    t.true(help.startsWith(`Usage: haechi ${name} `), name)
    t.is(help, await printed(`${name} --help`))
  }
  t.is(await printed('help config apply --yes'), await printed('help config'))
  for (const line of ['help stauts', 'help --al']) t.regex(await printed(line), /^err: Usage: [^]*exit 2$/, line)
})

test('help, suggestions, aliases and completion are the same as with all commands loaded', async (t) => {
  const lines = [
    '--help',
    '-h',
    'help',
    'help --all',
    '--json help --all',
    'help --all status',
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
