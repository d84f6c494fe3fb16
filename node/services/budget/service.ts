/** Shares the budgets with the other nodes, and keeps them on the disk. Neither needs a quorum. */
import { join } from 'node:path'
import { replaceFile } from '../../../consensus/storage/durable-file.ts'
import { disk, waitingDisk } from '../../base/disk/disk.ts'
import { Budgets } from '../../observe/budget/budget.ts'
import type { LedgerCopy } from '../../observe/budget/ledger.ts'
import type { Service, ServiceContext } from '../context.ts'

const topic = 'budgets'
const helloTopic = 'budgets-hello'
const fileName = 'budgets.json'
/** Gossip can be lost, so each node repeats all that it knows. */
const repeatSeconds = 30
const entriesPerMessage = 1000

export class BudgetService implements Service {
  readonly budgets: Budgets
  readonly #context: ServiceContext
  #seconds = 0
  #isUnsaved = false
  #isSaving = false

  constructor(context: ServiceContext) {
    const { nodeId, peers } = context
    this.#context = context
    this.budgets = new Budgets({ nodeId, key: context.key('budgets'), otherNodes: () => peers.otherNodes })
    this.budgets.shared.onWrite = (key, entry) => {
      this.#send([[key, entry]])
      this.#save()
    }
    peers.listen(topic, (_from, copy) => void (this.budgets.shared.merge(copy, Date.now()) && this.#save()))
    peers.listen(helloTopic, () => this.#sendAll())
  }

  start(): void {
    const directory = this.#context.cluster?.directory
    if (directory === undefined) return
    this.budgets.isLoading = true
    const stored = disk
      .readFile(join(directory, fileName), 'utf8')
      .then((text) => this.budgets.shared.merge(JSON.parse(text)))
    // A peer sends its entries before its response.
    void Promise.allSettled([stored, this.#context.peers.query(helloTopic, null)]).then(() => {
      this.budgets.isLoading = false
      if (this.#isUnsaved) this.#save()
    })
  }

  everySecond(): void {
    if (++this.#seconds % repeatSeconds !== 0) return
    for (const ledger of [this.budgets.shared, this.budgets.local]) ledger.removeOld(Date.now())
    this.#sendAll()
    if (this.#isUnsaved) this.#save()
  }

  #sendAll(): void {
    const entries = [...this.budgets.shared.entries]
    for (let from = 0; from < entries.length; from += entriesPerMessage)
      this.#send(entries.slice(from, from + entriesPerMessage))
  }

  #send(entries: LedgerCopy['entries']): void {
    const { peers } = this.#context
    if (peers.otherNodes.length > 0) peers.broadcast(topic, { nowEpochMs: Date.now(), entries } satisfies LedgerCopy)
  }

  #save(): void {
    const directory = this.#context.cluster?.directory
    this.#isUnsaved = true
    if (directory === undefined || this.#isSaving || this.budgets.isLoading) return
    this.#isSaving = true
    this.#isUnsaved = false
    const copy: LedgerCopy = { nowEpochMs: Date.now(), entries: [...this.budgets.shared.entries] }
    void waitingDisk
      .run(directory, () => replaceFile(directory, fileName, JSON.stringify(copy), 0o600))
      .then(
        () => {
          this.#isSaving = false
          if (this.#isUnsaved) this.#save()
        },
        () => {
          // The next repetition tries again. A failed disk has a finding of its own.
          this.#isSaving = false
          this.#isUnsaved = true
        },
      )
  }
}
