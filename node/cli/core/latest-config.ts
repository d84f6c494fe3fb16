/** A command that decides by itself that there is nothing to change must know the cluster's latest state. */
import type { ConfigView } from '../../api/contract/types.ts'
import type { Connection } from './connection.ts'
import { Failure } from './terminal.ts'

/** Brings the node up to date, and reads its configuration. Only a dry run works without a quorum. */
export async function latestConfig(
  api: Connection,
  { dryRun = false }: { readonly dryRun?: boolean } = {},
): Promise<ConfigView> {
  try {
    return await api.call<ConfigView>('GET', dryRun ? '/config' : '/config?consistency=linearizable')
  } catch (error) {
    if (!(error instanceof Failure) || error.problem !== 'no-quorum') throw error
    const message = "Nothing was changed, because no majority of the cluster's voters can be reached."
    throw new Failure(message, error.exitCode, error.hint, error.problem)
  }
}
