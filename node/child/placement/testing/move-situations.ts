/** Clients and sites for the tests of the check of a move. */
import type { Fault } from '../../../base/ipc/measurements.ts'
import { hasService } from '../../../base/ipc/services.ts'
import { keyOf } from '../services.ts'
import { SimulatedSite, stepMs, type Defect } from './simulated-site.ts'

/** The new clients in the step at this time. */
type Clients = (nowMs: number) => number

export const even =
  (perSecond: number): Clients =>
  (nowMs) =>
    Math.floor((perSecond * nowMs) / 1000) - Math.floor((perSecond * (nowMs - stepMs)) / 1000)
export const until =
  (endMs: number, clients: Clients): Clients =>
  (nowMs) =>
    nowMs <= endMs ? clients(nowMs) : 0

/** Both listeners have had 5 clients a second for `runMs`. On `b`, `web` has this defect. */
export function busySite(
  random: () => number,
  defect?: Defect,
  settings: Partial<SimulatedSite> = {},
  runMs = 15_000,
): SimulatedSite {
  const site = Object.assign(new SimulatedSite(random), { clients: { web: even(5), shop: even(5) } }, settings)
  if (defect !== undefined) site.b.defects.set('web', defect)
  site.run(runMs)
  return site
}

export const targets = ({ moves }: SimulatedSite): string => moves.map(({ to }) => to).join()
export const brokenBy = ({ services }: SimulatedSite, fault: Fault): string[] =>
  services.all.filter((_, at) => hasService(fault.services!, at)).map(keyOf)
