/** `haechi recover`: inspects what is left of a cluster, and names or runs the one next command. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { Option, type Command } from 'commander'
import type { Survey } from '../../../../consensus/recovery/inventory.ts'
import type { Advice } from '../../../cluster/recovery/advice.ts'
import { applianceDirectory, systemDirectory } from '../../core/connection.ts'
import type { CommandContext, GlobalOptions } from '../../core/context.ts'
import { exit, Failure, paint, printable, table, type Terminal } from '../../core/terminal.ts'
import { checkDirectory } from './init.ts'
import { inspectFork, keepHistory } from './recover-fork.ts'
import type { RecoveryOptions } from './recover-force.ts'

interface RecoverOptions extends RecoveryOptions {
  readonly inspect?: boolean
  readonly keep?: string
}

export function addRecoverCommand(program: Command, context: CommandContext): void {
  program
    .command('recover')
    .description('inspect a damaged cluster, show what can be saved, and name or run the next step')
    .addOption(new Option('--inspect', 'only inspect, and exit with 0').conflicts(['from', 'readmit', 'keep']))
    .addOption(
      new Option('--keep <node>', 'after a fork: keep the history of this machine').conflicts(['from', 'readmit']),
    )
    .option('--from <source>', 'continue from the data of this member, or from a copy of its data directory')
    .option('--readmit', 'let the other members rejoin by themselves; without it, a forced recovery removes them')
    .option('-y, --yes', 'do not ask for confirmation; requires --i-understand-what-may-be-lost')
    .option(
      '--i-understand-what-may-be-lost',
      'with --yes, for scripts: confirm that you have read the data loss warning',
    )
    .action((options: RecoverOptions, command: Command) => recover(context, command, options))
}

async function recover(context: CommandContext, command: Command, options: RecoverOptions): Promise<void> {
  const { terminal } = context
  if (options.keep !== undefined) return keepHistory(context, command, options.keep, options)
  const given = command.optsWithGlobals<GlobalOptions>().dir ?? terminal.env['HAECHI_DIR']
  const found = given ?? [applianceDirectory, systemDirectory].find((path) => existsSync(path))
  // Root may inspect the service's directory, because that writes nothing.
  const directory = resolve(terminal.cwd, found || checkDirectory(found))
  // Loaded when needed: the database is large, and most commands are only requests.
  const { Inspection } = await import('../../../cluster/recovery/inspection.ts')
  const { forceRecovery } = await import('./recover-force.ts')
  const inspection = await Inspection.of(directory).catch(refused)
  const { inspect, ...flags } = options
  const survey = inspection instanceof Inspection ? inspection.survey : undefined
  const force = async (how: RecoveryOptions): Promise<void> => {
    if (!(inspection instanceof Inspection)) throw new Failure(inspection.summary)
    await forceRecovery(context, command, inspection, how).catch(refused)
  }
  if (inspect !== true && Object.keys(flags).length > 0) {
    terminal.err(membersText(terminal, survey))
    return force(options)
  }
  const surveyed = inspection instanceof Inspection ? await inspection.advice().catch(refused) : inspection
  // Only a running node can compare the histories. If one side must be stopped, --keep cannot reach it.
  const canChoose = surveyed.situation === 'forked' && surveyed.next?.stop.length === 0
  const fork = canChoose ? await inspectFork(context, command).catch(() => undefined) : undefined
  const { text: histories, ...advice } = fork ?? { ...surveyed, text: '' }
  const { situation, next } = advice
  const node = survey?.self.peer.id ?? ''
  const canRunHere = next?.on === node && (survey?.self.state === 'stopped' || !next.stop.includes(node))
  if (inspect !== true && situation === 'quorum-lost' && canRunHere) {
    // On standard error, so that --json stays JSON.
    terminal.err(`${membersText(terminal, survey)}${advice.summary}\n${nextText(advice, node, directory)}\n`)
    return force({ from: next.argv[2]!, readmit: next.argv.includes('--readmit') })
  }
  context.print(command, { node, ...advice, members: membersOf(survey) }, () => {
    const outcome = advice.lost === '' ? [] : [`Saved: ${printable(advice.saved)}`, `Lost:  ${printable(advice.lost)}`]
    const lines = [paint(terminal, 'bold', printable(advice.summary)), ...outcome, nextText(advice, node, directory)]
    return membersText(terminal, survey) + histories + lines.join('\n')
  })
  if (inspect === true) return
  const isAlone = situation === 'stopped' && survey?.membership.voters.every(({ id }) => id === node) === true
  if (isAlone) throw new Failure(`nothing was changed: ${node} is the only voter already`)
  // For a script, a stopped node's exit code means that the confirmation flags are missing.
  const isUnconfirmed = situation === 'stopped' && survey?.self.peer.role === 'node' && !terminal.interactive
  throw new Failure('nothing was changed', isUnconfirmed ? exit.usage : exit.error)
}

function membersOf(survey: Survey | undefined) {
  return (survey?.members ?? []).map(({ peer: { id, role, address }, voter, state, report }) => {
    const log = report === undefined ? 'not checked' : report.damage === '' ? 'whole' : 'damaged'
    return { id, role, address, voter, state, log, damage: report?.damage ?? '' }
  })
}

function membersText(terminal: Terminal, survey: Survey | undefined): string {
  if (survey === undefined) return ''
  const members = membersOf(survey)
  const rows = members.map(({ id, voter, role, address, state, log }) => {
    return [
      id,
      voter ? 'voter' : 'learner',
      role,
      address,
      state,
      log,
      id === survey.self.peer.id ? `this ${role}` : '',
    ]
  })
  const reasons = members.filter(({ damage }) => damage !== '').map(({ id, damage }) => `${id}: ${printable(damage)}\n`)
  return `${table(terminal, ['MEMBER', 'VOTES', 'ROLE', 'ADDRESS', 'STATE', 'LOG', ''], rows)}${reasons.join('')}\n`
}

function nextText({ next }: Advice, node: string, directory: string): string {
  if (next === null) return ''
  const stop = next.stop.length === 0 ? '' : `make sure that Haechi is stopped on ${next.stop.join(' and ')}. Then, `
  const line = ['haechi', ...next.argv, ...(next.on === node && node !== '' ? ['--dir', directory] : [])].join(' ')
  const service = next.argv[0] === 'start' ? '    # as a service: systemctl start haechi' : ''
  return `\nNext, ${stop}on ${next.on || 'another node'}:\n    ${line}${service}\n`
}

function refused(error: Error): never {
  if (error instanceof Failure) throw error
  const running = error.message.includes('in use by another process')
  throw new Failure(
    error.message,
    exit.error,
    running ? 'Stop the node first, and make sure that it is not restarted in the meantime.' : '',
  )
}
