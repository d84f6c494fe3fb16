/**
 * Without a seed, a new machine bootstraps its own cluster. This leaves it, to join another or to bootstrap at a new
 * address. The order for `haechi-join` is written before the identity is removed, so
 * after a power loss the machine is either unchanged or continues to join.
 */
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { ConnectionFailed, request } from '../../node/cli/core/client.ts'
import { orderOf, writeOrder } from '../first-boot/order.ts'
import { findCards } from '../settings/cards.ts'
import { problemText, readSettings } from '../settings/read.ts'
import type { ClusterSettings, Settings } from '../settings/schema.ts'
import type { Run } from './program.ts'
import { Refusal } from './refusal.ts'

/** `value`: like `cluster.join` in the settings; if empty, bootstraps a new cluster. Rejects with a `Refusal`. */
export async function joinAnew(
  value: unknown,
  settings: Settings & { readonly hostname: string },
  directory: string,
  run: Run,
): Promise<void> {
  const cluster = clusterOf(value)
  if (existsSync(join(directory, 'identity.json'))) await demandNew(join(directory, 'api.sock'))
  await run('/usr/bin/systemctl', ['stop', 'haechi-join.service', 'haechi.service'], { limitMs: 60_000 })
  // Cards have their numbers in their names since the start of the machine.
  const cards = findCards().map((card) => ({ ...card, number: Number(/^card(\d+)$/.exec(card.name)?.[1] ?? 0) }))
  await writeOrder(orderOf(settings, cluster, cards), directory)
  // Both belong to the old cluster. The rest of it `haechi-join` removes itself.
  for (const file of ['identity.json', 'first-password.json']) await rm(join(directory, file), { force: true })
  const { code, errors } = await run('/usr/bin/systemctl', ['--no-block', 'start', 'haechi-join.service'])
  if (code !== 0) throw new Refusal('failed', `It goes on with the next restart of the machine: ${errors.trim()}.`)
}

function clusterOf(value: unknown): ClusterSettings {
  const isEmpty = typeof value === 'object' && value !== null && Object.keys(value).length === 0
  const read = readSettings({ cluster: isEmpty ? {} : { join: value } })
  if (!read.ok) throw new Refusal('invalid-request', `This machine cannot join so: ${problemText(read.problems[0]!)}`)
  return read.settings.cluster ?? {}
}

/** Nothing is lost that somebody has set up. */
async function demandNew(socketPath: string): Promise<void> {
  const ask = async <T>(path: string): Promise<T> => {
    try {
      const { status, body } = await request(
        { socketPath },
        { method: 'GET', path: `/api/v1${path}`, timeoutMs: 10_000 },
      )
      if (status !== 200)
        throw new Refusal(
          'node-silent',
          `The node of this machine answered with status ${status}. Try again in a moment.`,
        )
      return body as T
    } catch (error) {
      if (!(error instanceof ConnectionFailed)) throw error
      throw new Refusal(
        'node-silent',
        'The node of this machine does not answer, so it is not known whether it has anything to lose. Try again in a moment, or reset it to factory settings.',
      )
    }
  }
  const { nodes, vips, listeners, pools, revision } = await ask<ClusterOverview>('/status')
  if (nodes.length > 1 || vips.length > 0 || listeners.length > 0)
    throw new Refusal('busy', 'This machine serves in a cluster already. Reset it to factory settings first.')
  const [certificates, users] = [
    await ask<readonly unknown[]>('/certificates'),
    await ask<readonly unknown[]>('/users'),
  ]
  // The first revision is that of a new cluster, and the first user its administrator.
  if (revision > 1 || pools.length > 0 || certificates.length > 0 || users.length > 1) {
    throw new Refusal(
      'busy',
      'This machine has been set up already, and would lose its configuration, certificates and users. Save a backup in the console, reset the machine to factory settings, and restore the backup then.',
    )
  }
}
