/** `haechi recover`: recovery after most voters are lost for good. Runs offline, on a surviving node. */
import { randomUUID } from 'node:crypto'
import { userInfo } from 'node:os'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import type { RecoveryView } from '../../../../consensus/recovery/recovery.ts'
import { encodeCommand } from '../../../state/encoding/command.ts'
import { checkDirectory } from './init.ts'
import type { CommandContext, GlobalOptions } from '../../core/context.ts'
import { confirmationRequired, exit, Failure, paint, table, type Terminal } from '../../core/terminal.ts'

interface RecoverOptions {
  readonly yes?: boolean
  readonly iUnderstandWhatMayBeLost?: boolean
}

export function addRecoverCommand(program: Command, context: CommandContext): void {
  const { terminal } = context
  program
    .command('recover')
    .description('force a single-node cluster after a majority of voters is permanently lost (stop the node first)')
    .option('-y, --yes', 'do not ask for confirmation; requires --i-understand-what-may-be-lost')
    .option(
      '--i-understand-what-may-be-lost',
      'with --yes, for scripts: confirm that you have read the data loss warning',
    )
    .action(async (options: RecoverOptions, command: Command) => {
      const directory = resolve(terminal.cwd, checkDirectory(command.optsWithGlobals<GlobalOptions>().dir))
      // Loaded when needed: the database is large, and most commands are only requests.
      const { inspectForRecovery, recoverAlone } = await import('../../../../consensus/recovery/recovery.ts')
      const view = await inspectForRecovery(directory).catch(refused)
      // On standard error, so that --json stays JSON.
      terminal.err(explain(terminal, view, directory))
      await confirm(terminal, view, options)
      const recovered = await recoverAlone(directory, (found) => [auditEntry(terminal, found)]).catch(refused)
      context.print(command, { node: view.id, clusterId: view.clusterId, ...recovered }, () =>
        [
          `${view.id} is the only voter of its cluster now (from index ${recovered.index}, term ${recovered.term}).`,
          `If this machine has a new address: haechi node set-address --offline --dir ${directory} --address HOST`,
          `Start it with: haechi start --dir ${directory}`,
          'Then let other machines join, each with a new data directory: haechi node token',
          '',
        ].join('\n'),
      )
    })
}

/** The description of the recovery, with the data loss warning. */
function explain(terminal: Terminal, view: RecoveryView, directory: string): string {
  const { id, membership, lastIndex, lastTerm, commitIndex, voter } = view
  const rows = [
    ...membership.voters.map((peer) => ({ peer, right: 'voter' })),
    ...membership.learners.map((peer) => ({ peer, right: 'learner' })),
  ].map(({ peer, right }) => [peer.id, right, peer.role, peer.address, peer.id === id ? 'this node' : ''])
  const others = [...membership.voters, ...membership.learners].filter((peer) => peer.id !== id).map((peer) => peer.id)
  const { anchor } = membership
  const known =
    commitIndex >= lastIndex
      ? 'all of it was acknowledged by a majority'
      : `up to ${commitIndex} it is known to be acknowledged by a majority`
  return [
    paint(terminal, 'bold', `Recovery of cluster ${view.clusterId} from ${id} alone (${directory})`),
    '',
    table(terminal, ['MEMBER', 'VOTES', 'ROLE', 'ADDRESS', ''], rows).trimEnd(),
    '',
    `The log of ${id} ends at index ${lastIndex}, term ${lastTerm}; ${known}.`,
    '',
    paint(terminal, 'bold', 'What may be lost'),
    `  Every change that only ${others.join(' and ')} had: it may already have been confirmed to a client. Their number`,
    '  is unknown. If the disk of another node is still readable, run this command there first, without confirming.',
    '  Recover the node whose log has the highest term and, among equal ones, the highest index.',
    ...(voter
      ? []
      : [
          paint(
            terminal,
            'red',
            `  ${id} is not a voter: it was still catching up, and may lack any number of changes. Prefer a voter.`,
          ),
        ]),
    '',
    paint(terminal, 'bold', 'What it means'),
    `  ${id} will be the only voter. ${others.join(', ')}: never start ${others.length === 1 ? 'it' : 'them'} again with the old data directory.`,
    '  Old machines that still have a majority among themselves would be a second cluster that holds the same VIPs.',
    paint(
      terminal,
      'red',
      `  Power the other nodes off first: ${anchor === undefined || anchor === id ? 'an anchor node' : `${anchor} is the anchor node and`} keeps its VIPs without a majority, even when it is cut off.`,
    ),
    '  Delete their data directories; the machines can then join again.',
    '  If the others may come back by themselves, start them instead: then nothing is lost and nothing has to be recovered.',
    '',
    '',
  ].join('\n')
}

async function confirm(terminal: Terminal, view: RecoveryView, options: RecoverOptions): Promise<void> {
  if (options.yes === true || options.iUnderstandWhatMayBeLost === true) {
    if (options.yes === true && options.iUnderstandWhatMayBeLost === true) return
    throw new Failure(
      'nothing was changed',
      exit.usage,
      'To run without a prompt, add both: --yes --i-understand-what-may-be-lost',
    )
  }
  if (!terminal.interactive) {
    throw confirmationRequired('Add --yes --i-understand-what-may-be-lost.')
  }
  const answer = await terminal.askText(`Type the name of this node (${view.id}) to continue`, '')
  if (answer?.trim() !== view.id) throw new Failure('nothing was changed')
}

function auditEntry(terminal: Terminal, view: RecoveryView): Uint8Array {
  const user = terminal.env['SUDO_USER'] ?? userInfo().username
  const lost = view.membership.voters.filter((peer) => peer.id !== view.id).map((peer) => peer.id)
  return encodeCommand({
    kind: 'audit',
    id: randomUUID(),
    actor: { name: user, from: '', node: view.id },
    atEpochMs: Date.now(),
    action: 'cluster.recover',
    detail: `${view.id} goes on alone from index ${view.lastIndex}, term ${view.lastTerm}, without the voters ${lost.join(', ')}; changes that only they had are lost`,
  })
}

function refused(error: Error): never {
  const running = error.message.includes('in use by another process')
  throw new Failure(
    error.message,
    exit.error,
    running ? 'Stop the node first, and make sure that it is not restarted in the meantime.' : '',
  )
}
