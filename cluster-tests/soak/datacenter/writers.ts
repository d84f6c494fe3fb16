/**
 * A person, a git pipeline, Terraform, a schedule and a Kubernetes controller. Each keeps replacing an object of its
 * own with one that has the next number in its name, so the document shows whether an acknowledged change was lost.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ConfigView } from '../../../node/api/contract/types.ts'
import { monotonicMs } from '../../drills/measure/clock.ts'
import type { KubeApiServer } from '../../interop/kube-apiserver.ts'
import { routeObject } from '../../interop/kube/large-cluster.ts'
import { createAll, pathOf } from '../../interop/kube/manifests.ts'
import { tofuWorkspace } from '../../interop/terraform.ts'
import { describe, type LabNode } from '../../lab/cluster.ts'
import type { Lab } from '../../lab/lab.ts'
import type { Owner } from '../../lab/program.ts'
import { waitFor } from '../../lab/wait.ts'
import { domain, sharedListener, sites } from './sites.ts'

const pausesMs = { person: 7000, git: 13_000, terraform: 29_000, schedule: 31_000, kubernetes: 3000 }
type Writer = keyof typeof pausesMs
type Step = (name: string, node: LabNode) => Promise<unknown>

export interface WriteFailure {
  readonly fromMs: number
  readonly toMs: number
  readonly detail: string
}

const terraformModule = `
terraform {
  required_providers {
    haechi = { source = "haechi.invalid/haechi/haechi" }
  }
}
variable "name" {}
resource "haechi_route" "site" {
  listener = "${sharedListener}"
  name     = var.name
  hosts    = ["\${var.name}.${domain}"]
  pool     = "web"
}
`

const readConfig = (node: LabNode): Promise<ConfigView> => node.get<ConfigView>('/config?consistency=linearizable')

/** The highest number of the writer's objects; 0 without one. */
async function storedNumber(node: LabNode, writer: Writer): Promise<number> {
  const found = JSON.stringify((await readConfig(node)).document).matchAll(new RegExp(`"by-${writer}-(\\d+)`, 'g'))
  return Math.max(0, ...Array.from(found, ([, number]) => Number(number)))
}

async function untilStored(node: LabNode, name: string): Promise<void> {
  const isStored = async (): Promise<boolean> => JSON.stringify((await readConfig(node)).document).includes(`"${name}`)
  await waitFor(name, isStored, { timeoutMs: 20_000, everyMs: 1000 })
}

async function send(node: LabNode, ...request: Parameters<LabNode['api']>): Promise<void> {
  const { status, body } = await node.api(...request)
  if (status >= 300) throw new Error(`${status} ${describe(body)}`)
}

/** The console's requests: it renames a route beside the sites, and changes the weight of a site's server. */
async function editAsPerson(name: string, node: LabNode): Promise<void> {
  const { document, revision } = await readConfig(node)
  const listener = document.listeners.find((one) => one.name === sharedListener)!
  const others = listener.routes.filter((route) => !route.name.startsWith('by-person'))
  Object.assign(listener, { routes: [...others, { name, hosts: [`${name}.${domain}`], pool: 'web' }] })
  const site = document.sites!.find((one) => one.name === sites[revision % sites.length]!.name)!
  Object.assign(site.servers![0]!, { weight: 1 + (revision % 7) })
  await sleep(2000)
  await send(node, 'PUT', '/config', document, { headers: { 'haechi-base-revision': String(revision) } })
}

async function applyFromGit(name: string, node: LabNode, file: string): Promise<void> {
  writeFileSync(file, JSON.stringify({ pools: [{ name, members: sites[0]!.members }] }))
  const options = ['--dir', node.directory, '--part', '--manager', 'git', '--prune', 'by-git-*', '--yes', '-f', file]
  const { code, stdout, stderr } = await node.host.exec(node.command('config', 'apply', ...options), {
    timeoutMs: 60_000,
  })
  if (code !== 0) throw new Error(stderr + stdout)
}

async function schedule(name: string, node: LabNode): Promise<void> {
  const { document, revision } = await readConfig(node)
  const pools = [
    ...document.pools.filter((pool) => !pool.name.startsWith('by-schedule')),
    { name, members: sites[0]!.members },
  ]
  const headers = { 'haechi-base-revision': String(revision) }
  await send(node, 'POST', `/config/schedules?dueEpochMs=${Date.now() + 5000}`, { ...document, pools }, { headers })
  await untilStored(node, name)
}

async function changeIngress(name: string, node: LabNode, kube: KubeApiServer): Promise<void> {
  const ingress = routeObject('Ingress', 0, 'backend1')
  await kube.must(
    'PATCH',
    pathOf(ingress),
    JSON.parse(JSON.stringify(ingress).replace('app-0.example', `${name}.example`)),
  )
  await untilStored(node, name)
}

export class Writers {
  readonly acknowledged: Partial<Record<Writer, number>> = {}
  /** Allowed during a fault. */
  readonly failures: WriteFailure[] = []
  /** Acknowledged changes that a later read lacked. */
  readonly lost: string[] = []
  readonly #stop = new AbortController()
  #running: Promise<unknown> = Promise.resolve()

  async start(owner: Owner, lab: Lab, kube: KubeApiServer): Promise<void> {
    const tofu = await tofuWorkspace(owner, terraformModule, { HAECHI_DIR: lab.node('node2').directory })
    await createAll(kube, routeObject('Ingress', 0, 'backend1'))
    const steps: Record<Writer, Step> = {
      person: editAsPerson,
      git: (name, node) => applyFromGit(name, node, join(lab.directory, 'part.json')),
      terraform: (name) => tofu.run(`apply -auto-approve -var name=${name}`),
      schedule,
      kubernetes: (name, node) => changeIngress(name, node, kube),
    }
    const writers = Object.entries(steps) as [Writer, Step][]
    this.#running = Promise.all(writers.map(([writer, step]) => this.#repeat(writer, step, lab.cluster.serving())))
  }

  async stop(): Promise<void> {
    this.#stop.abort()
    await this.#running
  }

  async #repeat(writer: Writer, step: Step, nodes: readonly LabNode[]): Promise<void> {
    const { signal } = this.#stop
    for (let number = 1, lastAcknowledged = 0; ; number++) {
      const node = nodes[number % nodes.length]!
      const fromMs = monotonicMs()
      try {
        if ((await storedNumber(node, writer)) < lastAcknowledged) this.lost.push(`by-${writer}-${lastAcknowledged}`)
        if (signal.aborted) return
        await step(`by-${writer}-${number}`, node)
        lastAcknowledged = number
        this.acknowledged[writer] = (this.acknowledged[writer] ?? 0) + 1
      } catch (error) {
        const detail = `${writer} through ${node.name}: ${(error as Error).message.slice(0, 600)}`
        this.failures.push({ fromMs, toMs: monotonicMs(), detail })
        if (signal.aborted) return
      }
      await sleep(pausesMs[writer], undefined, { signal }).catch(() => undefined)
    }
  }
}
