/** The routes for rollbacks and the signing key. What the menu does here is audited before it takes effect. */
import { applianceMessages } from '../../messages/en/appliance.ts'
import type { ClusterNote, MenuAudit } from '../../node/operations/updates/agent-sync.ts'
import { Refusal } from './refusal.ts'
import type { Rollback, RollbackOptions } from './rollback.ts'
import type { Answer, Route } from './server.ts'

export interface ReleaseRouteOptions extends RollbackOptions {
  readonly rollback: Rollback
  readonly reboot: () => Promise<Answer>
  readonly now: () => number
  readonly log: (text: string) => void
}

type Body = Readonly<Record<string, unknown>>

const version = { type: 'string', pattern: /^[\w.+-]{1,160}$/ } as const
/** Who is at the menu. The user is known only if the menu asks for a sign-in. */
const caller = {
  terminal: { type: 'string', default: '', pattern: /^[\w/]{1,32}$/ },
  user: { type: 'string', default: '', pattern: /^\P{C}{1,256}$/u },
} as const

export function releaseRoutes(options: ReleaseRouteOptions): Route[] {
  const { rollback, cluster } = options
  return [
    {
      method: 'POST',
      path: '/updates/rollback/check',
      fields: { version },
      run: async ({ body }) => (await rollback.check(body['version'] as string), {}),
    },
    {
      method: 'POST',
      path: '/updates/rollback/select',
      fields: { version },
      run: async ({ body }) => (await rollback.select(body['version'] as string), {}),
    },
    {
      method: 'POST',
      path: '/updates/rollback',
      console: true,
      fields: { version, ...caller },
      run: ({ body }) => rollBackNow(options, body),
    },
    {
      method: 'PUT',
      path: '/updates/key',
      console: true,
      fields: { fingerprint: { type: 'string', pattern: /^[\da-f]{64}$/ }, ...caller },
      run: async ({ body }) => (await trustKey(options, body), {}),
    },
    {
      method: 'POST',
      path: '/cluster-sync',
      fields: {
        clusterId: { type: 'string' },
        commandLevel: { type: 'number' },
        isUpdating: { type: 'boolean' },
        recorded: { type: 'string' },
      },
      run: async ({ body }) => ({ body: await cluster.sync(body as unknown as ClusterNote) }),
    },
  ]
}

async function rollBackNow(options: ReleaseRouteOptions, body: Body): Promise<Answer> {
  const { rollback, cluster, updates, release, reboot } = options
  await rollback.check(body['version'] as string)
  if (cluster.isUpdating) throw new Refusal('busy', applianceMessages.clusterUpdating())
  await rollback.select(body['version'] as string)
  try {
    await audit(options, 'update.rollback', { ...body, previous: release.version })
    return await reboot()
  } catch (error) {
    await updates.withdraw()
    throw error
  }
}

async function trustKey(options: ReleaseRouteOptions, body: Body): Promise<void> {
  const { isDataLost, updates, signingKey } = options
  if (isDataLost) throw new Refusal('failed', applianceMessages.needsDataPartition())
  if (updates.isBusy) throw new Refusal('busy', applianceMessages.busy())
  // The stored bundle was verified with the previous key.
  await updates.discard()
  await audit(options, 'update.trust-key', { ...body, previous: await signingKey.fingerprint() })
  await signingKey.trust(body['fingerprint'] as string)
}

/** The entry has its own time, because the cluster may record it much later. */
function audit({ cluster, now, log }: ReleaseRouteOptions, action: MenuAudit['action'], values: Body): Promise<void> {
  const detail = Object.entries({ ...values, time: new Date(now()).toISOString() })
    .filter(([, value]) => value !== '')
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(' ')
  log(`${action}: ${detail}`)
  return cluster.audit(action, detail)
}
