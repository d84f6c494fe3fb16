/**
 * A backup's content: all replicated state that another cluster can use. Keys and passwords are in clear, because
 * sealing is per cluster (`../../traffic/certificates/seal.ts`), so this leaves the process only inside the envelope.
 */
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import { describe } from '../../traffic/certificates/describe.ts'
import { jsonBytes } from '../../base/slices/json.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { mapSteps } from '../../base/slices/steps.ts'
import { withOpenedPasswords } from '../../traffic/certificates/passwords.ts'
import type { Sealer } from '../../traffic/certificates/seal.ts'
import { storedForm } from '../../config/format/migrate.ts'
import { chunksOf, type PackedFile } from '../../state/uploads/uploads.ts'
import { fileLimits, readFileDescription, sizeOf } from '../../state/files.ts'
import { readCertificate } from '../../state/certificates.ts'
import { readProvider, readUser } from '../../state/encoding/command.ts'
import { Fields } from '../../state/codec/fields.ts'
import { commandLevel } from '../../state/level.ts'
import { FormatError } from '../../state/codec/msgpack.ts'
import { readSecondFactor } from '../../state/accounts/second-factors.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type {
  CertificateContent,
  GrantContent,
  StoredProvider,
  StoredSecondFactor,
  StoredUser,
} from '../../state/types.ts'
import { readManagerRecords, type ManagerRecord } from '../../state/managers.ts'
import { readSavedRequests, requestsToSave, type SavedRequest } from './signing-requests.ts'
import { activeMembersOf, readActiveMembers, type SavedActiveMember } from './active-members.ts'
import { readGrants } from '../../state/accounts/grants.ts'
import type { TableWrites } from '../../state/records.ts'
import { inventoryOf, readInventory, type Inventory } from './omissions.ts'
import { readSavedRecords, recordsToSave } from './records.ts'
import { readSavedSchedules, schedulesToSave, type SavedSchedule } from './schedules.ts'

export interface BackupContent {
  /** Secrets in clear; not validated when it was read. */
  readonly document: unknown
  /** Keys encrypted for this cluster. */
  readonly certificates: readonly CertificateContent[]
  /** Backups of older versions have none. */
  readonly files: readonly PackedFile[]
  readonly signingRequests: readonly SavedRequest[]
  readonly activeMembers: readonly SavedActiveMember[]
  readonly users: readonly StoredUser[]
  readonly secondFactors: readonly StoredSecondFactor[]
  /** `null`: no identity provider was configured. */
  readonly provider: StoredProvider | null
  /** The secrets of persistence cookies, in base64. Backups of older versions have none. */
  readonly cookieSecrets: readonly string[]
  /** Backups of older versions have none. */
  readonly managers: readonly ManagerRecord[]
  /** Backups of older versions have none. */
  readonly grants: readonly GrantContent[]
  readonly schedules: readonly SavedSchedule[]
  /** Secrets in clear. */
  readonly records: TableWrites
  readonly inventory: Inventory | undefined
}

/** Far more than the state can hold. */
const maxContentBytes = 128 * 1024 * 1024

function providerFrom(fields: Fields, sealer: Sealer): StoredProvider {
  const secret = Buffer.from(fields.text('secret', 32_768), 'base64')
  return readProvider(
    new Fields(
      {
        settings: fields.any('settings'),
        sealedSecret: secret.length === 0 ? new Uint8Array() : sealer.seal('provider-secret', secret),
      },
      'provider',
    ),
  )
}

/** The state as a backup's plain text. `unreadable`: secrets left out because this cluster cannot open them. */
export async function contentOf(
  state: ClusterState,
  sealer: Sealer,
  cookieSecrets: readonly string[] = [],
  live: readonly TableWrites[] = [],
): Promise<{ readonly bytes: Uint8Array; readonly unreadable: readonly string[] }> {
  const unreadable: string[] = []
  const certificates = mapSteps(state.certificates, ({ index: _index, atEpochMs: _at, ...certificate }): object[] => {
    if (certificate.kind === 'authority') return [certificate]
    const { sealedKey, ocspResponse: _response, ...rest } = certificate
    const key = sealer.open({ keyPair: certificate.name }, sealedKey)
    if (key !== undefined) return [{ ...rest, key: Buffer.from(key).toString() }]
    unreadable.push(`certificate ${certificate.name}`)
    return []
  })
  const toSave = (one: typeof state.document, secret: string): typeof state.document =>
    storedForm(
      withOpenedPasswords(one, sealer, () => unreadable.push(secret)),
      state.level < commandLevel,
    )
  const document = toSave(state.document, 'a password of the configuration')
  // Without these, a user with a second factor could sign in with only the password after a restore.
  const secondFactors = state.users.flatMap(({ name }): object[] => {
    const factor = state.secondFactor(name)
    if (factor === undefined) return []
    const secret = sealer.open({ secondFactor: name }, factor.sealedSecret)
    if (secret === undefined) unreadable.push(`second factor of ${name}`)
    return [{ ...factor, sealedSecret: undefined, secret: Buffer.from(secret ?? []).toString('base64') }]
  })
  const schedules = schedulesToSave(state.schedules, state.active, state, (planned) =>
    toSave(planned, 'a password of a scheduled change'),
  )
  const content = {
    document,
    files: state.files.list.map(({ chunks, atEpochMs: _at, ...file }) => ({ ...file, storedBytes: sizeOf(chunks) })),
    signingRequests: requestsToSave(state, sealer, unreadable),
    activeMembers: activeMembersOf(state),
    users: state.users,
    grants: state.grants,
    secondFactors,
    provider: providerOf(state, sealer, unreadable),
    cookieSecrets,
    managers: Array.from(state.managers, ([path, manager]) => ({ path, manager })),
    records: recordsToSave(state, sealer, live, unreadable),
    inventory: { ...inventoryOf(state), unreadable },
  }
  // Files follow the JSON and a NUL byte: as base64 inside it, they would block the main thread for too long.
  const chunks = state.files.list.flatMap((file) => file.chunks)
  // The state can change from here on, so everything is taken from it above.
  const sliced = { schedules: await inSlices(schedules), certificates: (await inSlices(certificates)).flat() }
  const json = await inSlices(jsonBytes({ ...content, ...sliced }))
  const plain = chunks.length === 0 ? json : Buffer.concat([json, Buffer.of(0), ...chunks])
  return { bytes: await promisify(gzip)(plain), unreadable }
}

function providerOf({ provider }: ClusterState, sealer: Sealer, unreadable: string[]): object | null {
  if (provider === undefined) return null
  const { sealedSecret } = provider
  const secret = sealedSecret.length === 0 ? sealedSecret : sealer.open('provider-secret', sealedSecret)
  if (secret === undefined) unreadable.push('the client secret of the identity provider')
  return { settings: provider.settings, secret: Buffer.from(secret ?? []).toString('base64') }
}

/** Validates a certificate, because every node parses it once it is stored. */
function checked(certificate: CertificateContent): CertificateContent {
  try {
    describe({ ...certificate, index: 0, atEpochMs: 0 })
    return certificate
  } catch (error) {
    throw new FormatError(`certificate ${certificate.name} cannot be read: ${(error as Error).message}`)
  }
}

/** Parses the output of `contentOf`, and encrypts private keys for this cluster. Throws `FormatError`. */
export async function readContent(bytes: Uint8Array, sealer: Sealer): Promise<BackupContent> {
  let value: unknown
  let rest: Buffer
  try {
    const plain = await promisify(gunzip)(bytes, { maxOutputLength: maxContentBytes })
    const end = plain.includes(0) ? plain.indexOf(0) : plain.length
    value = JSON.parse(plain.toString('utf8', 0, end))
    rest = plain.subarray(end + 1)
  } catch (error) {
    throw new FormatError(`the content cannot be read: ${(error as Error).message}`)
  }
  const fields = new Fields(value, 'backup')
  const readEntry = (item: unknown): CertificateContent => {
    const one = new Fields(item, 'certificate')
    if (one.any('kind') !== 'key-pair') return checked(readCertificate(one))
    const name = one.text('name', 63, 1)
    const sealedKey = sealer.seal({ keyPair: name }, Buffer.from(one.text('key', 64 * 1024, 1)))
    // Drop the OCSP response: it is outdated, and a new one is fetched soon.
    return checked(
      readCertificate(new Fields({ ...(item as object), sealedKey, ocspResponse: new Uint8Array() }, 'certificate')),
    )
  }
  const certificates = await inSlices(mapSteps(fields.list('certificates', 100_000), readEntry))
  const secondFactors = fields.list('secondFactors', 100_000).map((item) => {
    const one = new Fields(item, 'secondFactor')
    const sealedSecret = sealer.seal(
      { secondFactor: one.text('user', 128, 1) },
      Buffer.from(one.text('secret', 1024), 'base64'),
    )
    return readSecondFactor(new Fields({ ...(item as object), sealedSecret }, 'secondFactor'))
  })
  const users = fields.list('users', 100_000).map((item) => readUser(new Fields(item, 'user'), commandLevel))
  const files = (fields.any('files') === undefined ? [] : fields.list('files', fileLimits.files)).map((item) => {
    const one = new Fields(item, 'file')
    const length = one.number('storedBytes')
    if (length === 0 || length > rest.length) throw new FormatError('file: the content is missing')
    const compressed = rest.subarray(0, length)
    rest = rest.subarray(length)
    return { ...readFileDescription(one), chunks: chunksOf(compressed) }
  })
  const cookieSecrets = (fields.any('cookieSecrets') === undefined ? [] : fields.list('cookieSecrets', 16)).map(
    (secret) => new Fields({ secret }, 'cookieSecrets').text('secret', 44, 44),
  )
  return {
    cookieSecrets,
    signingRequests: readSavedRequests(fields, sealer),
    activeMembers: readActiveMembers(fields),
    managers: readManagerRecords(fields),
    grants: readGrants(fields),
    schedules: readSavedSchedules(fields),
    records: readSavedRecords(fields),
    inventory: readInventory(fields),
    document: fields.any('document'),
    certificates,
    files,
    users,
    secondFactors,
    provider: fields.any('provider') === null ? null : providerFrom(fields.fields('provider'), sealer),
  }
}
