/** Encodes commands for the log, and decodes them with full validation. */
import { readCreateOnly } from '../create-only.ts'
import { Packr } from 'msgpackr'
import { readApiToken } from '../accounts/api-tokens.ts'
import { certificateLimitsAt, readCertificate, readExpectation, readRevocations, readSealed } from '../certificates.ts'
import { Fields, maxProse, withPackedMessages } from '../codec/fields.ts'
import { compressionLevel, inflateCommand } from '../codec/compressed.ts'
import { decodeMsgpack, FormatError } from '../codec/msgpack.ts'
import { fileLimits, filesLevel, readFileCommand, readFinishedUpload } from '../files.ts'
import {
  persistenceRecordsLevel,
  fullRestoreLevel,
  readRecordWrite,
  readTableWrites,
  recordLimits,
  recordTables,
  signingRequestsLevel,
  activeMemberRecordsLevel,
} from '../records.ts'
import { readSecondFactor, readSecondFactorUse } from '../accounts/second-factors.ts'
import { firstLevelOf } from './first-levels.ts'
import { decodeSessions, encodeSessions, type SessionBlockLimits } from '../session-store/session-block.ts'
import { maxDiscoveryUpdates, readDiscoveryUpdate } from '../discovery.ts'
import { readProposed, readSplice } from '../revisions/proposed.ts'
import type { Peer } from '../../../consensus/core/types.ts'
import { stateLimits } from '../bounded.ts'
import { readAccept, readDue, readSchedule, readScheduleId } from '../revisions/schedules.ts'
import { commandLevel, messageLevel, type Support } from '../level.ts'
import { readUpdateId, readUpdateStart, readUpdateStep } from '../update-job.ts'
import { readWatchCommand, readWatchFields } from '../watches.ts'
import type { Actor, ClusterSecrets, Command, Proposed, SessionUpdate, StoredProvider, StoredUser } from '../types.ts'
import { managersLevel, readManager, readManagerRecords, readManagersCommand } from '../managers.ts'
import { grantsLevel, readGrant, readGrants, readNames } from '../accounts/grants.ts'
import { passiveLevel } from '../passive.ts'

/** Bounds of what a command may carry; lengths in UTF-16 code units. */
export const commandLimits = {
  id: 64,
  name: 128,
  address: 300,
  text: maxProse,
  hash: 512,
  sessionKey: 256,
  /** The length limit of the identity provider's settings, and the byte limit of its encrypted secret. */
  settings: 16_384,
  sessionEntries: 10_000,
  sessionTtlMs: 366 * 24 * 3600_000,
} as const

const maxMembers = 1000

/** The cluster command level (replication format version) that introduced the identity provider and its users. */
const providerLevel = 2

/** The cluster command level (replication format version) that introduced `expectNone` in `user-put`. */
const newUserLevel = 4

/** The command level from which a user can be stored as suspended. */
const suspensionLevel = 7

/** The limits for the session updates of one command. */
export const sessionLimits: SessionBlockLimits = {
  updates: commandLimits.sessionEntries,
  keyLength: commandLimits.sessionKey,
  memberLength: commandLimits.name,
  ttlMs: commandLimits.sessionTtlMs,
}

export function encodeCommand(command: Command): Uint8Array {
  if (command.kind === 'sessions') {
    const { entries, ...rest } = command
    return encode({ ...(wellFormed(rest) as object), entries: encodeSessions(entries) })
  }
  if (command.kind === 'discovery')
    return encode(wellFormed({ ...command, updates: command.updates.map(withPackedMessages) }))
  if (command.kind === 'restore' && command.schedules !== undefined)
    return encode(wellFormed({ ...withPackedMessages(command), schedules: command.schedules.map(withPackedMessages) }))
  return encode(wellFormed(withPackedMessages(command)))
}

/** For a replay: removes a command's translatable messages (`…Coded` fields) if the cluster's level predates them. */
export function atLevel<Kind extends Command | ReadCommand>(command: Kind, level: number): Kind {
  if (level >= messageLevel) return command
  return Object.fromEntries(Object.entries(command).filter(([key]) => !key.endsWith('Coded'))) as Kind
}

// Standard maps instead of msgpackr's record extension, which `decodeMsgpack` does not accept.
const packr = new Packr({ useRecords: false, variableMapSize: true, encodeUndefinedAsNil: true })

/** Encodes plain data as MessagePack. The same value with the same key order always gives the same bytes. */
export function encode(value: unknown): Uint8Array {
  return packr.pack(value)
}

/** Replaces lone surrogates with U+FFFD. They have no UTF-8 encoding, and would make the command unreadable. */
export function wellFormed(value: unknown): unknown {
  return isWellFormed(value) ? value : repaired(value)
}

/** Whether no string in `value` has a lone surrogate. This check avoids copying a large document that is valid. */
function isWellFormed(value: unknown): boolean {
  if (typeof value === 'string') return value.isWellFormed()
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return true
  if (Array.isArray(value)) return value.every(isWellFormed)
  for (const key in value) if (!isWellFormed((value as Record<string, unknown>)[key])) return false
  return true
}

function repaired(value: unknown): unknown {
  if (typeof value === 'string') return value.toWellFormed()
  if (Array.isArray(value)) return value.map(repaired)
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, repaired(item)]))
}

/** A decoded command. A whole document in it may have the form of any release. */
export type ReadCommand = Unvalidated<Command>
type Unvalidated<C> = C extends { readonly document: unknown }
  ? Omit<C, 'document'> & { readonly document: unknown }
  : C

export type CommandOf<Kind extends ReadCommand['kind']> = Extract<ReadCommand, { kind: Kind }>

export type DecodeResult =
  | { readonly ok: true; readonly command: ReadCommand }
  /** `level` is set if the command was written in a newer format than this release of Haechi supports. */
  | { readonly ok: false; readonly detail: string; readonly level?: number }

/** Decodes and validates a command, and drops unknown fields. Malformed input is a result, not an exception. */
export function decodeCommand(data: Uint8Array, supportedLevel: number = commandLevel): DecodeResult {
  try {
    const fields = new Fields(decodeMsgpack(data), 'command')
    // Check the format version (`level`) first: in a command from a newer release, any other field may have changed.
    const level = fields.any('level') === undefined ? 1 : fields.number('level')
    if (level > supportedLevel) return { ok: false, detail: `it is of level ${level}`, level }
    const isCompressed = level >= compressionLevel && fields.any('deflated') !== undefined
    const content = isCompressed ? new Fields(decodeMsgpack(inflateCommand(fields)), 'command') : fields
    return { ok: true, command: readCommand(content, level) }
  } catch (error) {
    if (error instanceof FormatError) return { ok: false, detail: error.message }
    throw error
  }
}

/** The fields that every command has. */
interface CommonFields {
  readonly id: string
  readonly actor: Actor
  readonly atEpochMs: number
  readonly level: number
}

type KindsLike<Pattern> = Extract<Command['kind'], Pattern>

function readCommand(fields: Fields, level: number): ReadCommand {
  const base = {
    id: fields.text('id', commandLimits.id, 1),
    actor: readActor(fields.fields('actor')),
    atEpochMs: fields.number('atEpochMs'),
    level,
  }
  const kind = fields.text('kind', 32, 1) as Command['kind']
  const least = firstLevelOf(kind, fields)
  if (level < least) throw new FormatError(`a command of this kind is of level ${least}, not of ${level}`)
  switch (kind) {
    case 'config-apply':
    case 'config-edit':
    case 'config-rollback':
      return readConfigCommand(kind, fields, base)
    case 'user-put':
    case 'user-delete':
    case 'grant-put':
    case 'grant-delete':
    case 'api-token-create':
    case 'api-token-revoke':
    case 'api-token-used':
    case 'provider-put':
    case 'second-factor-put':
    case 'second-factor-remove':
    case 'second-factor-use':
      return readAccountCommand(kind, fields, base)
    case 'init':
    case 'token-create':
    case 'token-consume':
    case 'raise-level':
    case 'update-start':
    case 'update-step':
    case 'update-cancel':
      return readClusterCommand(kind, fields, base)
    case 'certificate-put':
    case 'certificate-remove':
    case 'certificate-rollback':
    case 'ocsp-put':
    case 'revocations-put':
    case 'ticket-keys':
      return readCertificateCommand(kind, fields, base)
    case 'schedule-put':
    case 'schedule-apply':
    case 'schedule-refuse':
    case 'schedule-cancel':
      return readScheduleCommand(kind, fields, base)
    case 'records':
      return readRecordsCommand(kind, fields, base)
    case 'restore':
      return readRestoreCommand(kind, fields, base)
    case 'activate':
      return { ...base, kind }
    case 'managers-put':
      return { ...base, ...readManagersCommand(fields) }
    case 'watch-progress':
    case 'watch-end':
    case 'watch-dismiss':
      return { ...base, ...readWatchCommand(kind, fields) }
    case 'audit':
      return {
        ...base,
        kind,
        action: fields.text('action', commandLimits.name, 1),
        detail: fields.prose('detail'),
        ...fields.message('detailCoded'),
      }
    case 'sessions':
      return { ...base, kind, entries: readSessions(fields.any('entries')) }
    case 'discovery':
      return { ...base, kind, updates: fields.list('updates', maxDiscoveryUpdates).map(readDiscoveryUpdate) }
    case 'file-chunk':
    case 'file-abort':
    case 'file-remove':
    case 'file-rollback':
      return { ...base, ...readFileCommand(kind, fields) }
    case 'file-put':
      return { ...base, ...readFileCommand(kind, fields), ...readCreateOnly(fields, level) }
    default:
      throw new FormatError(`there is no command ${JSON.stringify(kind satisfies never)}`)
  }
}

function readContent(fields: Fields): { readonly proposed: Proposed } | { readonly document: unknown } {
  return readProposed(fields) ?? { document: fields.any('document') }
}

function readConfigCommand(kind: KindsLike<`config-${string}`>, fields: Fields, base: CommonFields): ReadCommand {
  const { level } = base
  switch (kind) {
    case 'config-apply':
      return {
        ...base,
        kind,
        expectRevision: fields.number('expectRevision'),
        ...readContent(fields),
        comment: fields.prose('comment'),
        ...readWatchFields(fields, level),
        ...readManager(fields, level),
      }
    case 'config-edit':
      return {
        ...base,
        kind,
        expectRevision: fields.number('expectRevision'),
        splice: readSplice(fields.fields('splice')),
        comment: fields.prose('comment'),
        ...readWatchFields(fields, level),
        ...readManager(fields, level),
      }
    case 'config-rollback':
      return {
        ...base,
        kind,
        expectRevision: fields.number('expectRevision'),
        toRevision: fields.number('toRevision'),
        ...readProposed(fields),
        comment: fields.prose('comment'),
      }
  }
}

function readAccountCommand(
  kind: KindsLike<`${'user' | 'grant' | 'api-token' | 'provider' | 'second-factor'}-${string}`>,
  fields: Fields,
  base: CommonFields,
): ReadCommand {
  const { level } = base
  switch (kind) {
    case 'user-put': {
      const hasGeneration = level >= providerLevel && (fields.any('expectGeneration') ?? undefined) !== undefined
      const isNew =
        level >= newUserLevel && (fields.any('expectNone') ?? undefined) !== undefined && fields.flag('expectNone')
      return {
        ...base,
        kind,
        user: readUser(fields.fields('user'), level),
        ...(hasGeneration ? { expectGeneration: fields.number('expectGeneration') } : {}),
        ...(isNew ? { expectNone: true } : {}),
      }
    }
    case 'user-delete':
      return { ...base, kind, name: fields.text('name', commandLimits.name, 1) }
    case 'grant-put':
      return { ...base, kind, grant: readGrant(fields.fields('grant')), ...readCreateOnly(fields, level) }
    case 'grant-delete':
      return { ...base, kind, name: fields.text('name', commandLimits.name, 1) }
    case 'api-token-create':
      return { ...base, kind, token: readApiToken(fields.fields('token')) }
    case 'api-token-revoke':
    case 'api-token-used':
      return { ...base, kind, token: fields.text('token', commandLimits.id, 1) }
    case 'provider-put':
      return {
        ...base,
        kind,
        provider: (fields.any('provider') ?? null) === null ? null : readProvider(fields.fields('provider')),
        ...((fields.any('expect') ?? undefined) === undefined
          ? {}
          : { expect: fields.text('expect', commandLimits.id, 1) }),
        ...((fields.any('summary') ?? undefined) === undefined
          ? {}
          : { summary: fields.prose('summary'), ...fields.message('summaryCoded') }),
      }
    case 'second-factor-put':
      return { ...base, kind, factor: readSecondFactor(fields.fields('factor')) }
    case 'second-factor-remove':
      return { ...base, kind, user: fields.text('user', commandLimits.name, 1) }
    case 'second-factor-use':
      return { ...base, kind, user: fields.text('user', commandLimits.name, 1), ...readSecondFactorUse(fields) }
  }
}

function readClusterCommand(
  kind: KindsLike<'init' | `token-${string}` | 'raise-level' | `update-${string}`>,
  fields: Fields,
  base: CommonFields,
): ReadCommand {
  const { level } = base
  switch (kind) {
    case 'init':
      return {
        ...base,
        kind,
        clusterId: fields.text('clusterId', commandLimits.name, 1),
        user: readUser(fields.fields('user'), level),
        secrets: readSecrets(fields.fields('secrets')),
        ...readContent(fields),
      }
    case 'token-create':
      return {
        ...base,
        kind,
        tokenId: fields.text('tokenId', commandLimits.name, 1),
        secretHash: fields.text('secretHash', commandLimits.hash, 1),
        role: fields.choice('role', ['node', 'witness']),
        expiresEpochMs: fields.number('expiresEpochMs'),
      }
    case 'token-consume':
      return {
        ...base,
        kind,
        secretHash: fields.text('secretHash', commandLimits.hash, 1),
        peer: readPeer(fields.fields('peer')),
        nowEpochMs: fields.number('nowEpochMs'),
        commandLevel: fields.any('commandLevel') === undefined ? 1 : fields.number('commandLevel'),
      }
    case 'raise-level':
      return { ...base, kind, to: fields.number('to'), support: fields.list('support', maxMembers).map(readSupport) }
    case 'update-start':
      return { ...base, kind, ...readUpdateStart(fields) }
    case 'update-step':
      return { ...base, kind, ...readUpdateStep(fields) }
    case 'update-cancel':
      return { ...base, kind, updateId: readUpdateId(fields) }
  }
}

function readCertificateCommand(
  kind: KindsLike<`certificate-${string}` | 'ocsp-put' | 'revocations-put' | 'ticket-keys'>,
  fields: Fields,
  base: CommonFields,
): ReadCommand {
  const { level } = base
  switch (kind) {
    case 'certificate-put':
      return {
        ...base,
        kind,
        certificate: readCertificate(fields.fields('certificate'), level),
        summary: fields.prose('summary'),
        ...fields.message('summaryCoded'),
        ...readExpectation(fields),
      }
    case 'certificate-remove':
      return { ...base, kind, name: fields.text('name', commandLimits.name, 1), ...readExpectation(fields) }
    case 'certificate-rollback':
      return {
        ...base,
        kind,
        name: fields.text('name', commandLimits.name, 1),
        expect: fields.number('expect'),
        summary: fields.prose('summary'),
        ...fields.message('summaryCoded'),
      }
    case 'ocsp-put':
      return {
        ...base,
        kind,
        name: fields.text('name', commandLimits.name, 1),
        expect: fields.number('expect'),
        response: fields.bytes('response', stateLimits.certificateBytes),
      }
    case 'revocations-put':
      return {
        ...base,
        kind,
        name: fields.text('name', commandLimits.name, 1),
        expect: fields.number('expect'),
        revocations: readRevocations(fields, level),
      }
    case 'ticket-keys':
      return { ...base, kind, expectGeneration: fields.number('expectGeneration'), sealed: readSealed(fields) }
  }
}

function readScheduleCommand(kind: KindsLike<`schedule-${string}`>, fields: Fields, base: CommonFields): ReadCommand {
  switch (kind) {
    case 'schedule-put':
      return {
        ...base,
        kind,
        scheduleId: readScheduleId(fields),
        dueEpochMs: readDue(fields),
        ...readAccept(fields),
        expectRevision: fields.number('expectRevision'),
        ...readContent(fields),
        comment: fields.prose('comment'),
      }
    case 'schedule-apply':
      return {
        ...base,
        kind,
        scheduleId: readScheduleId(fields),
        expectRevision: fields.number('expectRevision'),
        ...readContent(fields),
      }
    case 'schedule-refuse':
      return {
        ...base,
        kind,
        scheduleId: readScheduleId(fields),
        reason: fields.prose('reason'),
        ...fields.message('reasonCoded'),
      }
    case 'schedule-cancel':
      return { ...base, kind, scheduleId: readScheduleId(fields) }
  }
}

function readRecordsCommand(kind: 'records', fields: Fields, base: CommonFields): ReadCommand {
  return {
    ...base,
    kind,
    table: fields.choice('table', recordTables),
    writes: fields.list('writes', recordLimits.writes).map(readRecordWrite),
  }
}

function readRestoreCommand(kind: 'restore', fields: Fields, base: CommonFields): ReadCommand {
  const { level } = base
  return {
    ...base,
    kind,
    expectRevision: fields.number('expectRevision'),
    ...readContent(fields),
    comment: fields.prose('comment'),
    certificates: fields.list('certificates', certificateLimitsAt(level).count).map((item) => {
      const one = new Fields(item, 'certificate')
      return { ...readCertificate(one, level), expect: one.number('expect') }
    }),
    users: fields.list('users', stateLimits.users).map((item) => readUser(new Fields(item, 'user'), level)),
    secondFactors: fields
      .list('secondFactors', stateLimits.users)
      .map((item) => readSecondFactor(new Fields(item, 'secondFactor'))),
    ...(level < filesLevel || fields.any('files') === undefined
      ? {}
      : { files: fields.list('files', fileLimits.files).map((item) => readFinishedUpload(new Fields(item, 'file'))) }),
    provider: (fields.any('provider') ?? null) === null ? null : readProvider(fields.fields('provider')),
    ...(level < persistenceRecordsLevel || fields.any('cookieSecrets') === undefined
      ? {}
      : { cookieSecrets: fields.text('cookieSecrets', 1024) }),
    ...(level < activeMemberRecordsLevel || fields.any('activeMembers') === undefined
      ? {}
      : { activeMembers: fields.list('activeMembers', recordLimits.writes).map(readRecordWrite) }),
    ...(level < signingRequestsLevel || fields.any('signingRequests') === undefined
      ? {}
      : { signingRequests: fields.list('signingRequests', recordLimits.records).map(readRecordWrite) }),
    ...(level < managersLevel || fields.any('managers') === undefined ? {} : { managers: readManagerRecords(fields) }),
    ...(level < grantsLevel || fields.any('grants') === undefined ? {} : { grants: readGrants(fields) }),
    ...(level >= fullRestoreLevel && readFullRestore(fields)),
    ...(level >= passiveLevel && fields.any('passive') === true && { passive: true }),
    summary: fields.prose('summary'),
    ...fields.message('summaryCoded'),
  }
}

function readFullRestore(
  fields: Fields,
): Pick<CommandOf<'restore'>, 'firstUser' | 'firstUserFactor' | 'schedules' | 'records'> {
  const readOne = (item: unknown) => readSchedule(new Fields(item, 'schedule'), readActor)
  return {
    ...(fields.any('firstUser') !== undefined && { firstUser: fields.text('firstUser', commandLimits.name, 1) }),
    ...(fields.any('firstUserFactor') !== undefined && {
      firstUserFactor: readSecondFactor(fields.fields('firstUserFactor')),
    }),
    ...(fields.any('schedules') !== undefined && {
      schedules: fields.list('schedules', stateLimits.schedules).map(readOne),
    }),
    ...(fields.any('records') !== undefined && { records: readTableWrites(fields.fields('records')) }),
  }
}

export function readActor(fields: Fields): Actor {
  return {
    name: fields.text('name', commandLimits.name),
    from: fields.text('from', commandLimits.address),
    node: fields.text('node', commandLimits.name),
  }
}

/** Reads a user. Fields newer than the format version `level` are ignored, as an older release would ignore them. */
export function readUser(fields: Fields, level: number): StoredUser {
  const isExternal = level >= providerLevel && (fields.any('external') ?? undefined) !== undefined
  return {
    name: fields.text('name', commandLimits.name, 1),
    role: fields.choice('role', ['viewer', 'operator', 'administrator']),
    passwordHash: fields.text('passwordHash', commandLimits.hash),
    mustChangePassword: fields.flag('mustChangePassword'),
    generation: fields.number('generation'),
    ...(isExternal ? { external: fields.text('external', commandLimits.hash * 2, 1) } : {}),
    ...(level >= suspensionLevel && fields.any('suspended') === true ? { suspended: true } : {}),
    ...(level >= grantsLevel && fields.any('groups') !== undefined ? { groups: readNames(fields, 'groups') } : {}),
  }
}

/** Reads the identity provider from a command or a snapshot. Throws `FormatError`. */
export function readProvider(fields: Fields): StoredProvider {
  return {
    settings: fields.text('settings', commandLimits.settings, 1),
    sealedSecret: fields.bytes('sealedSecret', commandLimits.settings),
  }
}

export function readSecrets(fields: Fields): ClusterSecrets {
  return { sessionKey: fields.text('sessionKey', commandLimits.hash, 1) }
}

export function readPeer(fields: Fields): Peer {
  return {
    id: fields.text('id', 63, 1),
    role: fields.choice('role', ['node', 'witness']),
    address: fields.text('address', commandLimits.address),
    apiAddress: fields.text('apiAddress', commandLimits.address),
  }
}

function readSupport(value: unknown): Support {
  const fields = new Fields(value, 'support')
  return {
    id: fields.text('id', 63, 1),
    commandLevel: fields.number('commandLevel'),
    version: fields.text('version', commandLimits.name),
  }
}

function readSessions(block: unknown): SessionUpdate[] {
  if (!(block instanceof Uint8Array)) throw new FormatError('command: entries are not bytes')
  const updates: SessionUpdate[] = []
  decodeSessions(block, sessionLimits, (update) => updates.push(update))
  return updates
}
