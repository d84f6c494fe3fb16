/** Chooses the revision for `haechi config undo` without a number. */
import type { ConfigView, UndoTarget } from '../../../api/contract/types.ts'
import type { Connection } from '../../core/connection.ts'
import { exit, Failure, printable, type Terminal } from '../../core/terminal.ts'
import { managerHeader, type ManagerOptions } from './managers.ts'

export async function revisionToUndo(
  api: Connection,
  current: ConfigView,
  options: ManagerOptions,
  terminal: Terminal,
): Promise<number> {
  const { revision, author, comment } = await api.call<UndoTarget>('GET', '/config/undo', {
    headers: managerHeader(options),
  })
  // Undoing an automatic rollback would bring the failed change back.
  if (author === 'system')
    throw new Failure(
      `the cluster itself made ${revision === current.revision ? 'the newest revision' : `revision ${revision}`}: ${printable(comment)}`,
      exit.usage,
      `To revert it anyway: haechi config undo ${revision}`,
    )
  if (revision < current.revision)
    terminal.err(
      `The newest change by ${options.manager ?? 'a person'} is revision ${revision} (${printable(author)}). Later revisions are kept.\n`,
    )
  return revision
}
