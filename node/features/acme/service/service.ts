/** Connects managed certificates to the replicated state, the proxy and the node's report. */
import { BudgetGate } from '../../../observe/budget/gate.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeReport, NodeTrouble } from '../../../observe/report.ts'
import { BudgetService } from '../../../services/budget/service.ts'
import type { ClusterServiceContext, Service, ServiceCluster } from '../../../services/context.ts'
import { ChallengeFeed } from './challenge-feed.ts'
import { AcmeContacts } from './contacts.ts'
import { AcmeManager } from './manager.ts'
import { createOutside } from './outside.ts'
import { plansOf } from './plan.ts'
import { standingOf } from './schedule.ts'
import { AcmeRecords, type NodeChallenges } from './records.ts'
import { acmeMetrics, AcmeTroubles } from './status.ts'

export class AcmeService implements Service {
  readonly #cluster: ServiceCluster
  readonly #records: AcmeRecords
  readonly #challenges: ChallengeFeed
  readonly #contacts = new AcmeContacts()
  readonly #manager: AcmeManager
  readonly #troubles: AcmeTroubles

  constructor({ cluster, sealer, proxy, services, log, reports }: ClusterServiceContext) {
    const records = new AcmeRecords(cluster.state, sealer)
    const serve = async ({ dns = [], ...pending }: NodeChallenges): Promise<void> => {
      await proxy.setChallenges(pending)
      await services.wait('setDnsChallenges', dns)
    }
    const { systemActor: actor, submit, isLeader: leads } = cluster
    const outside = createOutside(records, this.#contacts)
    const gate = new BudgetGate(services.get(BudgetService).budgets)
    this.#cluster = cluster
    this.#records = records
    this.#challenges = new ChallengeFeed(records, serve, cluster.reportChanged)
    this.#manager = new AcmeManager({
      records,
      outside,
      gate,
      actor,
      log,
      submit,
      leads,
      reports,
      nowEpochMs: Date.now,
    })
    this.#troubles = new AcmeTroubles(records)
  }

  stateChanged(): void {
    this.#challenges.feed()
  }

  everySecond(): void {
    if (this.#cluster.isCurrent()) this.#challenges.feed()
    this.#manager.tick()
  }

  troubles(): NodeTrouble[] {
    return this.#cluster.isCurrent() && !this.#cluster.state().isPassive ? this.#troubles.check(Date.now()) : []
  }

  renewalDue(kind: string, name: string): number | undefined {
    const plan = kind === 'certificate' ? plansOf(this.#cluster.state().active).get(name) : undefined
    return plan && standingOf(plan, this.#records, Date.now()).renewal?.atEpochMs
  }

  dependencies(): Dependency[] {
    return this.#contacts.dependencies(this.#cluster.state().active)
  }

  report(): Partial<NodeReport> {
    return this.#challenges.index === undefined ? {} : { challengesIndex: this.#challenges.index }
  }

  metrics(page: Page): void {
    acmeMetrics(page, this.#records, Date.now())
  }
}
