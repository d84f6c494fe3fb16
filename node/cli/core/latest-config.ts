/** A command that decides by itself that there is nothing to change must know the cluster's latest state. */
import type { ConfigView, ListenerSummaries } from '../../api/contract/types.ts'
import type { ApiAnswer } from './client.ts'
import type { Connection } from './connection.ts'
import { Failure } from './terminal.ts'

async function latest(api: Connection, path: string): Promise<ApiAnswer> {
  try {
    return await api.answer('GET', `${path}?consistency=linearizable`)
  } catch (error) {
    if (!(error instanceof Failure) || error.problem !== 'no-quorum') throw error
    const message = "Nothing was changed, because no majority of the cluster's voters can be reached."
    throw new Failure(message, error.exitCode, error.hint, error.problem)
  }
}

/** Brings the node up to date, and reads its configuration. Only a dry run works without a quorum. */
export async function latestConfig(
  api: Connection,
  { dryRun = false }: { readonly dryRun?: boolean } = {},
): Promise<ConfigView> {
  return dryRun ? api.call('GET', '/config') : ((await latest(api, '/config')).body as ConfigView)
}

/** The same for the summaries of its listeners. */
export const latestListeners = async (api: Connection): Promise<ListenerSummaries> =>
  (await latest(api, '/listener-summaries')).body as ListenerSummaries

/** The same for one object. Throws `missing` if there is none of that name. */
export async function latestPart<Part>(
  api: Connection,
  list: 'pools' | 'listeners',
  name: string,
  missing: Failure,
): Promise<{ readonly part: Part; readonly revision: number }> {
  if (!/^\w[\w.-]*$/.test(name)) throw missing
  const answer = await latest(api, `/${list}/${name}`).catch((error: unknown) => {
    throw error instanceof Failure && error.problem === 'not-found' ? missing : error
  })
  return { part: answer.body as Part, revision: revisionOf(answer) }
}

/** The revision that a response with a configuration object belongs to. */
export const revisionOf = ({ headers }: ApiAnswer): number => Number(/\d+/.exec(headers.etag!)![0])
