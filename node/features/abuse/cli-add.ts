/** `haechi bans add`. It must work in an emergency, so it turns manual bans on if they are off. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ListenerSummaries } from '../../api/contract/types.ts'
import { editOf } from '../../cli/core/base-revision.ts'
import type { Connection } from '../../cli/core/connection.ts'
import { checkedChange } from '../../cli/core/hard-effects.ts'
import { Failure, printable } from '../../cli/core/terminal.ts'
import type { BanChangeView, BanStatusView } from './api-schemas.ts'

const activationTimeoutMs = 10_000
const namesShown = 10

interface Ban {
  readonly client: string
  readonly duration: string
  readonly listener: string | undefined
}

type Named = { readonly name: string }
type Caller = Parameters<typeof checkedChange>[0]

export async function addBan(caller: Caller, body: Ban): Promise<BanChangeView> {
  const { api, terminal } = caller
  const post = (): Promise<BanChangeView> => api.call('POST', '/bans', { body })
  const readListeners = (): Promise<ListenerSummaries> => api.call('GET', '/listener-summaries')
  const added = await post().catch(async (error: unknown) => {
    // The node checks the client and the duration first, so a typing error changes nothing.
    if (!(error instanceof Failure && error.fields.some(({ field }) => field === '/body/listener'))) throw error
    const read = await readListeners().catch(({ message, exitCode, hint, problem }: Failure) => {
      throw new Failure(`${error.message}\nManual bans cannot be turned on: ${message}`, exitCode, hint, problem)
    })
    const { changed, revision } = await checkedChange(
      caller,
      'POST',
      `/bans/enable?comment=${encodeURIComponent('turn on manual bans')}`,
      { body: { listener: body.listener }, headers: editOf(read.revision) },
    )
    if (!changed) throw error
    const enabled = await untilActive(api, body.listener)
    terminal.err(`Turned on manual bans for ${namesOf(enabled)} (revision ${revision}).\n`)
    return post()
  })
  if (body.listener !== undefined) return added
  // A token that is limited to bans cannot read the configuration.
  const { listeners = [] } = (await readListeners().catch(() => undefined)) ?? {}
  const open = listeners.filter(({ name, isEnabled }) => isEnabled && !added.listeners.includes(name))
  if (open.length > 0)
    terminal.err(`warning: the ban does not cover ${namesOf(open)}. Use --listener (HTTP only) or an access list.\n`)
  return added
}

/**
 * A node rejects the ban until the new revision is active.
 * @param listener default: any, because none has had bans
 * @returns those that have them now
 */
async function untilActive(api: Connection, listener: string | undefined): Promise<readonly Named[]> {
  const endMs = performance.now() + activationTimeoutMs
  for (;;) {
    const { nodes } = await api.call<BanStatusView>('GET', '/bans/status')
    const lists = nodes.map(({ listeners }) => listeners.filter(({ name }) => (listener ?? name) === name))
    if (lists.every(({ length }) => length > 0) || performance.now() > endMs)
      return lists.find(({ length }) => length > 0) ?? []
    await sleep(100)
  }
}

function namesOf(listeners: readonly Named[]): string {
  const names = listeners.slice(0, namesShown).map(({ name }) => printable(name))
  return names.join(', ') + (listeners.length > namesShown ? ` and ${listeners.length - namesShown} more` : '')
}
