/** A preview uses the state of one node, but "nothing to change" is a claim about the cluster and needs a quorum. */
import { call } from './client.ts'

/** Repeats an empty preview after the node has caught up. Throws ApiFailure if it cannot. */
export async function confirmedPreview<T>(preview: () => Promise<T>, isEmpty: (result: T) => boolean): Promise<T> {
  const result = await preview()
  if (!isEmpty(result)) return result
  await call('GET', '/config?consistency=linearizable')
  return preview()
}
