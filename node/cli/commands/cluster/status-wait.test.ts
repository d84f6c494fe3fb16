import test from 'ava'
import { type Connection, Unavailable } from '../../core/connection.ts'
import { exit, Failure, type Terminal } from '../../core/terminal.ts'
import { waitUntilRedundant } from './status-wait.ts'

const terminal = { err: () => undefined } as unknown as Terminal

/** An API that gives these redundancy states or errors in turn, and then repeats the last. */
function responding(...steps: (string | Error)[]): () => Promise<Pick<Connection, 'call'>> {
  const call = async (): Promise<unknown> => {
    const step = steps.length > 1 ? steps.shift() : steps[0]
    if (step instanceof Error) throw step
    return { state: { redundancy: { state: step, reasons: [] } } }
  }
  return async () => ({ call }) as Pick<Connection, 'call'>
}

test('status --wait redundant waits through an API that is not up, and through lost redundancy', async (t) => {
  const { state } = await waitUntilRedundant(responding(new Unavailable('no node runs'), 'lost', 'redundant'), terminal)
  t.is(state?.redundancy.state, 'redundant')
})

test('status --wait redundant exits with 1 after its timeout, and names the last state', async (t) => {
  const failure = await t.throwsAsync<Failure>(waitUntilRedundant(responding('reduced'), terminal, 10))
  t.like(failure, { exitCode: exit.error, message: 'the cluster is not redundant after 10ms: redundancy reduced' })
})

test('status --wait redundant does not wait after an error that would last', async (t) => {
  const denied = new Failure('permission denied')
  await t.throwsAsync(waitUntilRedundant(responding(denied, 'redundant'), terminal), { is: denied })
})
