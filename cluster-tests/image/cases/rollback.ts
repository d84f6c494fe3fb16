/** An appliance of the latest release takes two updates, returns from the second, and then changes its signing key. */
import { deepStrictEqual, match, strictEqual } from 'node:assert/strict'
import { copyFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { codeSigning, makeIssuer, makeSigner, resign } from '../../../appliance-image/agent/testing/signers.ts'
import { keyOf } from '../../../appliance-image/menu/menu.ts'
import { waitFor } from '../../lab/wait.ts'
import { ask } from '../api.ts'
import { previousRelease } from '../../release/checkout.ts'
import { releases } from '../bundles.ts'
import type { Case, CaseContext } from '../case.ts'
import { ImageCluster, startBackend } from '../cluster.ts'
import { servedDocument } from '../plan.ts'
import { Screen } from '../screen.ts'
import { Shell } from '../shell.ts'
import { saidIn, Updates } from '../updates.ts'
import { served } from './from-release.ts'

const stepMs = 600_000
const allowed = { allowInterruption: true }

interface Context extends CaseContext {
  readonly cluster: ImageCluster
  readonly updates: Updates
}

const get = async ({ cluster }: Context, path: string): Promise<unknown> =>
  (await ask('node1', path, { headers: await cluster.administrator() })).body
const post = async ({ cluster }: Context, path: string, body?: object): ReturnType<typeof ask> =>
  ask('node1', path, { method: 'POST', body, headers: await cluster.administrator(), timeoutMs: stepMs })

/** Waits for the end of the job, after which the machine must serve with `version`. */
async function reaches({ updates, log }: Context, version: string): Promise<void> {
  const job = await updates.end(6 * stepMs, log)
  strictEqual(job.state, 'done', job.reason)
  strictEqual(await updates.version('node1'), version)
  await served()
  log(`${version} serves`)
}

async function updateTo(context: Context, name: 'next' | 'rebuild'): Promise<void> {
  await context.updates.install(context.bundles[name]!, allowed)
  await reaches(context, releases[name])
}

async function finishUpgrade(context: Context): Promise<void> {
  strictEqual((await context.updates.view()).rollback?.obstacle, '')
  strictEqual((await post(context, '/upgrade/finish')).status, 200)
  match(saidIn(await post(context, '/updates/rollback', allowed)), /cannot read the cluster's data/)
}

/** The rollback that follows shows that these have not touched the other slot. */
async function refuseBrokenFiles({ lab, bundles, updates }: Context): Promise<void> {
  match(saidIn(await updates.upload(bundles.tampered!)), /it is damaged/)
  const truncated = join(lab.directory, 'truncated.raucb')
  copyFileSync(bundles.next!, truncated)
  truncateSync(truncated, 1_000_000)
  match(saidIn(await updates.upload(truncated)), /The file is incomplete/)
}

async function rollBack(context: Context): Promise<void> {
  const { cluster, log } = context
  await cluster.apply({
    ...servedDocument,
    pools: [...servedDocument.pools, { ...servedDocument.pools[0], name: 'added' }],
  })
  const configuration = await get(context, '/config')
  const shell = await Shell.open(cluster.machine('node1').serial)
  log(await shell.run('haechi update rollback --yes --allow-interruption', stepMs))
  await reaches(context, releases.next)
  // The session is from before the first update.
  deepStrictEqual(await get(context, '/config'), configuration)
  match(saidIn(await post(context, '/updates/rollback', allowed)), /not older than the running release/)
}

async function trustAtMenu(context: Context, fingerprint: string): Promise<void> {
  const screen = new Screen(context.cluster.machine('node1').serial)
  await screen.shows(/\d Updates/, stepMs)
  context.log(await screen.press(keyOf('updates'), /k: trust another signing key/))
  await screen.press('k', /Fingerprint/)
  await screen.press(`${fingerprint}\r`, /> \[ Trust only this key/, stepMs)
  await screen.press('\r', /now trusts only/, stepMs)
  const isAudited = async (): Promise<boolean> => JSON.stringify(await get(context, '/audit')).includes(fingerprint)
  await waitFor('the audit entry of the new key', isAudited, { timeoutMs: stepMs, everyMs: 3000 })
}

async function changeKey(context: Context): Promise<void> {
  const { lab, bundles, updates } = context
  const signer = makeSigner(join(lab.directory, 'company'), codeSigning, makeIssuer(lab.directory))
  const file = join(lab.directory, 'company.raucb')
  resign(bundles.rebuild!, file, signer)
  const uploadOfOldKey = async (): Promise<string> => saidIn(await updates.upload(bundles.older!))
  match(await uploadOfOldKey(), /^200/)
  await trustAtMenu(context, signer.fingerprint)
  match(await uploadOfOldKey(), /not signed with the key/)
  await updates.install(file, allowed)
  await reaches(context, releases.rebuild)
  // The image in this bundle still contains the old key.
  match(await uploadOfOldKey(), /not signed with the key/)
}

export const rollback: Case = {
  name: 'rollback',
  about: `${previousRelease} updates twice, rolls back with its data, and then accepts only a new signing key`,
  needs: ['released', 'next', 'rebuild', 'tampered', 'older'],
  async run(given) {
    await startBackend()
    const cluster = new ImageCluster(given.lab)
    const context = { ...given, cluster, updates: new Updates(cluster) }
    await cluster.start(['node1'], { diskGiB: 8, image: given.bundles.released! })
    await served()
    await updateTo(context, 'next')
    await finishUpgrade(context)
    await updateTo(context, 'rebuild')
    await refuseBrokenFiles(context)
    await rollBack(context)
    await changeKey(context)
    return `returned from ${releases.rebuild} to ${releases.next} with its data, then installed only the new key's bundle`
  },
}
