/** The `haechi` command. Loading all of its topics takes ten times as long as starting Node, so it loads what is called. */
import { type Command, Help } from 'commander'
import { commandIndex } from './command-index.ts'
import { rootCommand, runProgram } from './core/root-command.ts'
import type { Terminal } from './core/terminal.ts'
import { groupCommands } from './help-groups.ts'
import { addHelpCommand } from './help.ts'
import { topics } from './topics.ts'

/** Runs one command line (without `node` and the script) and returns its exit code. Never throws for what a user can
 *  cause. */
export function runCli(argv: readonly string[], terminal: Terminal): Promise<number> {
  return runProgram((terminal) => makeProgram(terminal, argv), argv, terminal)
}

/** The commands that `argv` needs. All of them without `argv`, and for a word that the index does not know. */
export async function makeProgram(terminal: Terminal, argv?: readonly string[]): Promise<Command> {
  const { program, context } = rootCommand(terminal)
  const words = argv && afterGlobalOptions(program, argv)
  if (words !== undefined && ['', 'help', 'help --all', '--help', '-h'].includes(words.join(' '))) addSummaries(program)
  else {
    const called = words?.[words[0] === 'help' ? 1 : 0]
    // A completion script describes all commands.
    const entry = called === 'completion' ? undefined : commandIndex.find(({ name }) => name === called)
    const needed = Object.entries(topics).filter(([name]) => entry?.topics.includes(name) ?? true)
    for (const addCommands of await Promise.all(needed.map(([, load]) => load()))) addCommands(program, context)
  }
  addHelpCommand(program)
  groupCommands(program)
  return program
}

function afterGlobalOptions(program: Command, argv: readonly string[]): readonly string[] {
  const [word = ''] = argv
  const option = program.options.find(({ long }) => long === word.split('=')[0])
  if (option === undefined) return argv
  return afterGlobalOptions(program, argv.slice(option.required && word === option.long ? 2 : 1))
}

/** Adds commands that are only good for the list in `haechi help --all`. */
function addSummaries(program: Command): void {
  for (const { name, description } of commandIndex) program.command(name).description(description)
  program.configureHelp({
    subcommandTerm: (command) =>
      commandIndex.find(({ name }) => name === command.name())?.term ?? new Help().subcommandTerm(command),
  })
}
