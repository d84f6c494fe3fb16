/** Entry point of the `haechi` command. */
import { version } from '../operations/support/version.ts'
import { useCompileCache } from './core/compile-cache.ts'
import { processTerminal } from './core/process-terminal.ts'

// Without a listener, SIGUSR1 opens Node's debugger port. This covers a start without `--disable-sigusr1`.
process.on('SIGUSR1', () => undefined)
// A closed pipe, as with `head`, is not an error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error
  process.exit(0)
})
const words = process.argv.slice(2)
// By default these signals end the process, and a large site takes seconds to start and install its handlers.
if (words[0] === 'run') for (const signal of ['SIGHUP', 'SIGUSR2']) process.on(signal, () => undefined)
// A service leaves no files in its user's home directory. A node has a cache in its data directory.
if (!['start', 'witness', 'run', '--version'].some((word) => words.includes(word)))
  useCompileCache(process.env, version)
if (words.length === 1 && words[0] === '--version') {
  // Scripts and health probes call this often.
  process.stdout.write(`${version}\n`)
} else if (words[0] === 'completion' && words[1] === 'names') {
  // For the completion scripts. It is no part of the command tree.
  const { printNames } = await import('./completion/names.ts')
  await printNames(words.slice(2), processTerminal())
} else {
  const { runCli } = await import('./program.ts')
  process.exitCode = await runCli(words, processTerminal())
}
