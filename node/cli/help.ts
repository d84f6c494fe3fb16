/** The help of `haechi` itself: the everyday commands on one screen, and all commands with `haechi help --all`. */
import type { Command } from 'commander'
import { exit, exitMeanings } from './core/terminal.ts'

/** A test keeps this within a terminal of 24 lines and 80 columns. */
const shortHelp: string = `Usage: haechi [options] [command]

Everyday commands:
  init          create a cluster with this machine as its first node
  start         run a node
  login         sign in to a node
  import        convert an HAProxy, nginx, keepalived or BIG-IP configuration
  status        show whether traffic is served and redundant
  findings      show what is wrong now, and the remedy
  logs          show a node's log, or search the access logs
  explain       explain a refused or failed request
  site          publish and change sites
  server        list, drain and enable servers
  certificate   manage TLS certificates
  config        show, apply and roll back the configuration
  node          manage the nodes of the cluster
  vip           show and move virtual IP addresses
  backup        save an encrypted backup
  update        install a new release on appliances

Options: --server <url>, --ca <file>, --dir <directory>, --json, --version
Run "haechi help COMMAND" for the usage of a command.
Run "haechi help --all" for all commands, the options and the exit codes.
`

/** Call it after all other commands are added, because a new command inherits the root's help format. */
export function addHelpCommand(program: Command): void {
  program
    .command('help [command]')
    .description('show the everyday commands, or the usage of one command')
    .option('--all', 'list all commands, the global options and the exit codes')
    // `help` may be put before a whole command line.
    .allowExcessArguments()
    .allowUnknownOption()
    .action((name: string | undefined, { all }: { all?: boolean }) => {
      if (all === true) useFullHelp(program)
      if (name === undefined) program.help()
      const command = program.commands.find((one) => [one.name(), ...one.aliases()].includes(name))
      if (command === undefined) program.help({ error: true })
      command.help()
    })
  program.configureHelp({ ...program.configureHelp(), formatHelp: () => shortHelp })
}

/** Makes the root print the text of `haechi help --all` as its help. */
export function useFullHelp(program: Command): void {
  delete program.configureHelp().formatHelp
  const exitCodes = Object.values(exit).map((code) => `${code} ${exitMeanings[code]}`)
  program.addHelpText(
    'after',
    '\nWithout --server or --dir, the CLI connects to the server of the last login, or else to the node on this machine.' +
      '\nWith --json, a command that fails before any output prints {"error": {code, message, hint, exitCode, problems}}.' +
      `\nExit codes: ${exitCodes.join(', ')}.`,
  )
}
