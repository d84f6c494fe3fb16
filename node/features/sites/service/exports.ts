/** What other features use of the traffic of sites. */
export { maxSites } from './history.ts'
export { allListeners, type SiteCounts } from './sampler.ts'
export { SiteTrafficService } from './traffic.ts'
