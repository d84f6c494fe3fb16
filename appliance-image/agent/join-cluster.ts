/**
 * Without a seed, a new machine bootstraps its own cluster. This leaves it, to join another or to bootstrap at a new
 * address. The order for `haechi-join` is written before the identity is removed, so
 * after a power loss the machine is either unchanged or continues to join.
 */
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { hasLostIdentity, orderOf, writeOrder } from '../first-boot/order.ts'
import { findCards } from '../settings/cards.ts'
import { problemText, readSettings } from '../settings/read.ts'
import type { ClusterSettings } from '../settings/schema.ts'
import type { Run } from './program.ts'
import { requestNode } from './node-request.ts'
import { Refusal } from './refusal.ts'
import type { MachineSettings } from './settings.ts'

/**
 * `value`: like `cluster.join` in the settings; if empty, bootstraps a new cluster. Its optional `hostname` names the
 * machine and its node. Rejects with a `Refusal`.
 */
export async function joinAnew(value: unknown, machine: MachineSettings, directory: string, run: Run): Promise<void> {
  const { name, cluster } = choiceOf(value)
  if (hasLostIdentity(directory))
    throw new Refusal('busy', 'This machine has data of a cluster. Recover it, or reset it to factory settings first.')
  if (existsSync(join(directory, 'identity.json'))) await demandNew(join(directory, 'api.sock'))
  if (name !== undefined) await machine.edit((stored) => ({ ...stored, hostname: name }), true, false)
  const settings = { hostname: hostname(), ...(await machine.view()).settings }
  await run('/usr/bin/systemctl', ['stop', 'haechi-join.service', 'haechi.service'], { limitMs: 60_000 })
  // Interfaces were renamed to `cardN` at boot.
  const cards = findCards().map((card) => ({ ...card, number: Number(/^card(\d+)$/.exec(card.name)?.[1] ?? 0) }))
  await writeOrder(orderOf(settings, cluster, cards), directory)
  // Both files belong to the old cluster. `haechi-join` removes the remaining ones.
  for (const file of ['identity.json', 'first-password.json']) await rm(join(directory, file), { force: true })
  const { code, errors } = await run('/usr/bin/systemctl', ['--no-block', 'start', 'haechi-join.service'])
  if (code !== 0)
    throw new Refusal('failed', `The join continues at the next restart of the machine: ${errors.trim()}.`)
}

function choiceOf(value: unknown): { readonly name: string | undefined; readonly cluster: ClusterSettings } {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Refusal('invalid-request', 'The join settings must be an object.')
  const { hostname: name, ...joining } = value as Record<string, unknown>
  const read = readSettings({
    ...(name !== undefined && { hostname: name }),
    cluster: Object.keys(joining).length === 0 ? {} : { join: joining },
  })
  if (!read.ok)
    throw new Refusal('invalid-request', `The join settings are not valid: ${problemText(read.problems[0]!)}`)
  return { name: read.settings.hostname, cluster: read.settings.cluster ?? {} }
}

/** Refuses unless the cluster is unconfigured, so that no user data is lost. */
async function demandNew(socketPath: string): Promise<void> {
  const advice = 'It may have data that would be lost. Try again in a moment, or reset it to factory settings.'
  const ask = async <T>(path: string): Promise<T> => {
    const { status, body } = await requestNode(socketPath, { method: 'GET', path, timeoutMs: 10_000 }, advice)
    if (status === 200) return body as T
    throw new Refusal('node-silent', `The node of this machine responded with status ${status}. Try again in a moment.`)
  }
  const { nodes, vips, listeners, pools, revision } = await ask<ClusterOverview>('/status')
  if (nodes.length > 1 || vips.length > 0 || listeners.length > 0)
    throw new Refusal('busy', 'This machine serves in a cluster already. Reset it to factory settings first.')
  const [certificates, users] = [
    await ask<readonly unknown[]>('/certificates'),
    await ask<readonly unknown[]>('/users'),
  ]
  // A new cluster has one revision and one user, its administrator.
  if (revision > 1 || pools.length > 0 || certificates.length > 0 || users.length > 1) {
    throw new Refusal(
      'busy',
      'This machine has been set up already, and would lose its configuration, certificates and users. Save a backup in the console, reset the machine to factory settings, and restore the backup then.',
    )
  }
}
