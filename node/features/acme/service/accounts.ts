/** The cluster's accounts at the CAs: creates their keys, registers them, and removes unused ones. */
import type { AcmeAccount } from '../schema.ts'
import type { RecordWrite } from '../../../state/records.ts'
import { accountIdOf } from './plan.ts'
import { generateKey } from '../../../base/x509/keys.ts'
import { failure } from './protocol/failures.ts'
import type { Account, AcmeClient, Failure, Result } from './protocol/types.ts'
import { commitRecords, type Environment, type Session } from './session.ts'

/** A rollback of the configuration finds the key again. An external account binding often works only once. */
const keepUnusedMs = 30 * 86_400_000

export class Accounts {
  readonly #environment: Environment
  /** Registrations run one after the other, so that several certificates share one. */
  readonly #queues = new Map<string, Promise<unknown>>()
  /** Registrations that the CA deferred with `Retry-After`. */
  readonly #deferred = new Map<string, Failure>()

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** The registered account. Its key is replicated before the CA sees it. */
  get(session: Session, settings: AcmeAccount, client: AcmeClient): Promise<Result<Account>> {
    const id = accountIdOf(settings)
    const result = (this.#queues.get(id) ?? Promise.resolve()).then(() => this.#register(session, settings, client))
    this.#queues.set(
      id,
      result.catch(() => undefined),
    )
    return result
  }

  async #register(session: Session, settings: AcmeAccount, client: AcmeClient): Promise<Result<Account>> {
    session.check()
    const environment = this.#environment
    const { records, outside } = environment
    const { email, agreeToTerms, externalAccount: binding } = settings
    const id = accountIdOf(settings)
    const { value, version } = records.read('account', id)
    if (value?.url !== undefined && value.email === email)
      return { ok: true, value: { keyPem: value.keyPem, url: value.url } }
    const deferred = this.#deferred.get(id)
    if (deferred !== undefined && (deferred.retryAtEpochMs ?? 0) > environment.nowEpochMs()) return deferred
    const externalAccount = binding && { keyId: binding.keyId, hmacKey: outside.openSecret(binding.hmacKey) }
    const keyPem = value?.keyPem ?? (await generateKey())
    const stored =
      value === undefined
        ? await commitRecords(environment, [records.write('account', id, { keyPem }, version)])
        : version
    const credential = JSON.stringify([id, externalAccount])
    const call = { service: settings.directory, credential, isOnDemand: session.isOnDemand }
    const result = await environment.gate.run(call, async () => {
      const response = await client.register({ keyPem, email, agreeToTerms, externalAccount })
      return { ...response, refusal: !response.ok && response.type === 'unauthorized' ? response.reason : undefined }
    })
    if ('isHeld' in result) return failure('rejected', result.reason)
    if (result.ok) await commitRecords(environment, [records.write('account', id, { ...result.value, email }, stored)])
    else this.#deferred.set(id, result)
    return result
  }

  /** The CA no longer knows the account: the next `get` registers its key again. */
  async forget(settings: AcmeAccount): Promise<void> {
    const { records } = this.#environment
    const id = accountIdOf(settings)
    const { value, version } = records.read('account', id)
    if (value?.url !== undefined)
      await commitRecords(this.#environment, [records.write('account', id, { keyPem: value.keyPem }, version)])
  }

  /** The writes that mark, unmark and finally remove the accounts that the configuration does not have. */
  sweep(): RecordWrite[] {
    const { records } = this.#environment
    const nowEpochMs = this.#environment.nowEpochMs()
    const used = new Set(records.state().active.stored.acme?.accounts.map(accountIdOf))
    return records.names('account').flatMap((id) => {
      const { value, version } = records.read('account', id)
      if (value === undefined) return []
      const mark = (unusedSinceEpochMs: number | undefined) =>
        records.write('account', id, { ...value, unusedSinceEpochMs }, version)
      if (used.has(id)) return value.unusedSinceEpochMs === undefined ? [] : [mark(undefined)]
      if (value.unusedSinceEpochMs === undefined) return [mark(nowEpochMs)]
      if (nowEpochMs - value.unusedSinceEpochMs < keepUnusedMs) return []
      this.#queues.delete(id)
      this.#deferred.delete(id)
      return [records.write('account', id, null, version)]
    })
  }
}
