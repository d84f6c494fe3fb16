/** How the harness runs Haechi, on loopback and in the lab. */
import { isDemanded } from '../../testing/demands.ts'

/** With a single worker, tests would miss faults in the state that workers must share. */
export const defaultWorkers: number = 2

/** False in drills and benchmarks. */
export function isTest(): boolean {
  return process.env['NODE_ENV'] === 'test'
}

/**
 * Whether nodes get the product's lease and a session of their own. A node raises the priority of such a session, so
 * that even its background threads starve the test, its servers and other tests.
 */
export function hasRealTiming(): boolean {
  return !isTest() || isDemanded('real-timing')
}

/** Without real timing, a long lease keeps a busy machine from causing a failover. `failover.timing` overrides it. */
export function timingEnvironment(): NodeJS.ProcessEnv {
  return hasRealTiming() ? {} : { HAECHI_TEST_LONG_LEASE: '1' }
}
