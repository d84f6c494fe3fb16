/** What the leader's job for a certificate can do: compare-and-set its record, wait, and call external services. */
import { setTimeout as sleep } from 'node:timers/promises'
import { MessageError, messageAt } from '../../../../messages/message.ts'
import { acmeMessages } from '../messages/en.ts'
import type { AcmeAccount, AcmeDnsProvider } from '../schema.ts'
import type { BudgetGate } from '../../../observe/budget/gate.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import { type RecordWrite } from '../../../state/records.ts'
import type { Actor, Submission, SubmitResult } from '../../../state/types.ts'
import type { DnsProvider } from './dns/types.ts'
import type { AcmeClient } from './protocol/types.ts'
import type { AcmeRecords, CertificateRecord } from './records.ts'
import type { ServingReport } from './serving.ts'

/** The CA and the DNS providers. Each method throws a `MessageError` if a secret or an authority is unusable. */
export interface Outside {
  client(account: AcmeAccount, signal: AbortSignal): AcmeClient
  dnsProvider(provider: AcmeDnsProvider, signal: AbortSignal): Promise<DnsProvider>
  /** The first name in `zone` that `_acme-challenge.HOST` leads to, or else the end of its CNAME chain. */
  recordNameIn(zone: string, host: string, signal: AbortSignal): Promise<string>
  openSecret(sealed: string): string
}

export interface Environment {
  readonly records: AcmeRecords
  readonly outside: Outside
  readonly gate: BudgetGate
  readonly actor: Actor
  readonly log: Log
  submit(submission: Submission): Promise<SubmitResult>
  /** Whether this node leads and its replica is current. */
  leads(): boolean
  /** The current reports of all nodes, including this one. */
  reports(): readonly ServingReport[]
  nowEpochMs(): number
  /** For tests. */
  readonly sleep?: (delayMs: number, signal: AbortSignal) => Promise<void>
}

/** Ends the work without a failure: the node no longer leads, the settings changed, or another node wrote first. */
export class Interrupted extends Error {}

/** Resolves with the log index. Throws `Interrupted`, or a `MessageError` if the state has no room for the command. */
export async function commit(environment: Environment, submission: Submission): Promise<number> {
  if (!environment.leads()) throw new Interrupted()
  const result = await environment.submit(submission)
  if (result.ok && result.outcome.code === 'ok') return result.outcome.index
  if (result.ok && result.outcome.code === 'invalid')
    throw new MessageError(acmeMessages.notStored({ cause: messageAt(result.outcome, 'detail') }))
  throw new Interrupted()
}

export function commitRecords(environment: Environment, writes: readonly RecordWrite[]): Promise<number> {
  return commit(environment, { kind: 'records', actor: environment.actor, table: 'acme', writes })
}

export class Session {
  readonly environment: Environment
  readonly name: string
  readonly signal: AbortSignal
  /** As last read or written. Only this class writes these two. */
  record: CertificateRecord
  version: number
  /** An operator asked for this round, so it also tries a refused credential. */
  isOnDemand: boolean = false

  constructor(environment: Environment, name: string, signal: AbortSignal) {
    this.environment = environment
    this.name = name
    this.signal = signal
    const { value = {}, version } = environment.records.read('certificate', name)
    this.record = value
    this.version = version
  }

  /** Throws `Interrupted` if the work must end. */
  check(): void {
    if (this.signal.aborted || !this.environment.leads()) throw new Interrupted()
  }

  /** Changes fields of the record, or removes it with `null`. `more` is written atomically with it. */
  async save(change: CertificateRecord | null, more: readonly RecordWrite[] = []): Promise<void> {
    this.check()
    const record = change && { ...this.record, ...change }
    const write = this.environment.records.write('certificate', this.name, record, this.version)
    this.version = await commitRecords(this.environment, [write, ...more])
    this.record = record ?? {}
  }

  async wait(delayMs: number): Promise<void> {
    const { signal } = this
    await (this.environment.sleep?.(delayMs, signal) ?? sleep(delayMs, undefined, { signal }).catch(() => undefined))
    this.check()
  }
}
