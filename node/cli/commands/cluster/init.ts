/** A new cluster: its first node, its secrets, its first administrator. */
import { randomBytes, randomUUID } from 'node:crypto'
import { statSync } from 'node:fs'
import { auditMessages } from '../../../../messages/en/audit.ts'
import { coded } from '../../../../messages/message.ts'
import { generatePassword, hashPassword } from '../../../api/auth/password.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import { problemText } from '../../../config/problem-text.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { joinSecretBegins, keepJoinKey } from '../../../cluster/membership/join-secret.ts'
import { firstUser } from '../../../state/accounts/first-user.ts'
import { commandLevel } from '../../../state/level.ts'
import { version } from '../../../operations/support/version.ts'
import { exit, Failure } from '../../core/terminal.ts'

/** Lower UIDs belong to system users (Debian Policy 9.2.2). */
const firstRegularUid = 1000

export interface InitOptions {
  /** Data directory; must not hold a node yet. */
  readonly directory: string
  readonly id: string
  /** host:port for the other nodes. */
  readonly address: string
  /** host:port of the API and console. */
  readonly apiAddress: string
  /** First revision; default: the empty document. */
  readonly document?: ConfigurationDocument
  /** First password of the administrator; default: a generated one. Either has to be changed at the first sign-in. */
  readonly password?: string
  /** Lets machines join by themselves for a day (`../../../cluster/membership/join-secret.ts`). At least 128 random bits. */
  readonly joinSecret?: string
}

/** Makes a cluster of one node in a directory, without starting it. Revision 1 is its document; the password of `admin`
 *  is generated, is shown this once, and has to be changed at the first sign-in. */
export async function initNode(options: InitOptions): Promise<{ readonly password: string }> {
  // Loaded when needed: the database and the certificates are large, and most commands are only requests.
  const { initCluster, newClusterId } = await import('../../../../consensus/identity/identity.ts')
  const { encodeCommand } = await import('../../../state/encoding/command.ts')
  const { proposedOf } = await import('../../../state/revisions/proposed.ts')
  const { storedForm } = await import('../../../config/format/migrate.ts')
  const { validateDocument } = await import('../../../config/validate.ts')
  const checked = validateDocument(options.document ?? {})
  if (!checked.ok) throw new Failure(problemText(checked.problems[0]!, 'the configuration').text)
  const password = options.password ?? generatePassword()
  const passwordHash = await hashPassword(password)
  const clusterId = newClusterId()
  if (options.joinSecret !== undefined) await keepJoinKey(options.directory, options.joinSecret, clusterId)
  await initCluster({
    clusterId,
    directory: options.directory,
    id: options.id,
    role: 'node',
    address: options.address,
    apiAddress: options.apiAddress,
    firstEntries: [
      encodeCommand({
        kind: 'init',
        id: randomUUID(),
        actor: { name: 'system', from: '', node: options.id },
        atEpochMs: Date.now(),
        clusterId,
        user: { name: firstUser, role: 'administrator', passwordHash, mustChangePassword: true, generation: 1 },
        secrets: { sessionKey: randomBytes(32).toString('base64url') },
        proposed: atOnce(proposedOf(checked.document, undefined, storedForm(checked.document, false))),
      }),
      // There is no older member that would have to understand it: a new cluster starts with all that this version has.
      encodeCommand({
        kind: 'raise-level',
        id: randomUUID(),
        actor: { name: 'system', from: '', node: options.id },
        atEpochMs: Date.now(),
        to: commandLevel,
        support: [{ id: options.id, commandLevel, version }],
      }),
      ...(options.joinSecret === undefined
        ? []
        : [
            encodeCommand({
              kind: 'audit',
              id: randomUUID(),
              actor: { name: 'system', from: '', node: options.id },
              atEpochMs: Date.now(),
              action: joinSecretBegins,
              ...coded('detail', auditMessages.seedSecret()),
            }),
          ]),
    ],
  })
  return { password }
}

/** What is wrong with the name and addresses of a node, or undefined. */
export function checkIdentity({
  id,
  role,
  address,
  apiAddress,
}: {
  id: string
  role: 'node' | 'witness'
  address: string
  apiAddress: string
}): string | undefined {
  if (!/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(id))
    return `--name: ${id} is not a name of lower-case letters, digits and hyphens (1 to 63)`
  if (!isHostPort(address)) return `--address: ${address} is not host:port`
  if (role === 'witness') return apiAddress === '' ? undefined : '--api: a witness has no API'
  if (apiAddress === '') return '--api: a node needs an address for its API'
  return isHostPort(apiAddress) ? undefined : `--api: ${apiAddress} is not host:port`
}

function isHostPort(text: string): boolean {
  const match = /^(\[[0-9a-fA-F:.]+\]|[^:[\]\s]+):(\d{1,5})$/.exec(text)
  return match !== null && Number(match[2]) >= 1 && Number(match[2]) <= 65535
}

/** Validates `--dir`, which the commands that create or start a node require. */
export function checkDirectory(directory: string | undefined): string {
  if (directory === undefined || directory === '') {
    throw new Failure('--dir is missing', exit.usage, 'Name the data directory of the node: --dir /var/lib/haechi')
  }
  const owner = statSync(directory, { throwIfNoEntry: false })?.uid ?? 0
  if (process.getuid?.() === 0 && owner > 0 && owner < firstRegularUid) {
    throw new Failure(
      `${directory} belongs to a service user, who cannot read files that root writes there`,
      exit.usage,
      'Run the command as that user: runuser -u haechi -- haechi … To run the node: systemctl start haechi',
    )
  }
  return directory
}
