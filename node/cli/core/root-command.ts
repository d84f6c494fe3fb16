/** The root `haechi` command: global options and error handling. */
import { Command, CommanderError, Option } from 'commander'
import { version } from '../../operations/support/version.ts'
import type { CommandContext, GlobalOptions } from './context.ts'
import { exit, Failure, paint, printable, type Terminal } from './terminal.ts'

/** Runs one command line and returns its exit code. Never throws for what a user can cause. */
export async function runProgram(
  makeProgram: (terminal: Terminal) => Promise<Command>,
  argv: readonly string[],
  terminal: Terminal,
): Promise<number> {
  let hasOutput = false
  const out = (text: string): void => {
    hasOutput = true
    terminal.out(text)
  }
  const program = await makeProgram({ ...terminal, out })
  try {
    await program.parseAsync([...argv], { from: 'user' })
    return exit.ok
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return exit.ok
    const failure = error instanceof CommanderError ? usageFailure(error) : error
    if (!(failure instanceof Failure)) throw error
    // Commander has printed its own errors.
    if (failure === error) {
      if (failure.message !== '') terminal.err(`${paint(terminal, 'red', 'error:')} ${printable(failure.message)}\n`)
      if (failure.hint !== '') terminal.err(`${failure.hint}\n`)
    }
    // A second document after the command's own would break the programs that parse it.
    if (program.opts<GlobalOptions>().json === true && !hasOutput) out(failureJson(failure))
    return failure.exitCode
  }
}

const usageFailure = ({ code, message }: CommanderError): Failure =>
  new Failure(code === 'commander.help' ? 'a command is required' : message.replace(/^error: /, ''), exit.usage)

function failureJson({ problem, message, hint, exitCode, fields }: Failure): string {
  const code = problem || (exitCode === exit.usage ? 'usage' : 'failed')
  return `${JSON.stringify({ error: { code, message: printable(message), hint, exitCode, problems: fields } }, null, 2)}\n`
}

/** The command to add subcommands to, and the context that they need. */
export function rootCommand(terminal: Terminal): { readonly program: Command; readonly context: CommandContext } {
  const program = new Command('haechi')
  program
    .description('A high-availability cluster of load balancers.')
    .version(version, '-V, --version')
    .exitOverride()
    .showSuggestionAfterError()
    .showHelpAfterError('Add --help for usage.')
    .configureOutput({
      writeOut: (text) => terminal.out(text),
      writeErr: (text) => terminal.err(text),
      outputError: (text, write) => write(text),
      getOutHasColors: () => terminal.colour,
      getErrHasColors: () => terminal.colour,
    })
    .addOption(
      new Option(
        '--server <url>',
        'node to talk to, such as https://192.0.2.1:8443, or several with commas (HAECHI_SERVER; token: HAECHI_TOKEN)',
      ).argParser((text, earlier?: string) => (earlier === undefined ? text : `${earlier},${text}`)),
    )
    .addOption(new Option('--ca <file>', 'PEM certificate of the CA to trust'))
    .addOption(new Option('--dir <directory>', 'data directory of a node on this machine (HAECHI_DIR)'))
    .option('--json', 'print JSON, also for errors')
  const context: CommandContext = {
    terminal,
    // Loaded on demand, because help and offline commands need no HTTP client.
    connect: async (command) =>
      (await import('./connection.ts')).connection(command.optsWithGlobals<GlobalOptions>(), terminal),
    call: async (command, ...request) => (await context.connect(command)).call(...request),
    show:
      <T>(method: string, path: string, text: (value: T) => string) =>
      async (_options, command) =>
        context.print(command, await context.call<T>(command, method, path), text),
    print: (command, value, text) => {
      terminal.out(
        command.optsWithGlobals<GlobalOptions>().json === true ? `${JSON.stringify(value, null, 2)}\n` : text(value),
      )
    },
  }
  return { program, context }
}
