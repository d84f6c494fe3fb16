/** The short form of `npm run load -- large-site`: all routes and pools, few certificates, and no bounds on time. */
import test from 'ava'
import { findProgram } from '../../../testing/find-program.ts'
import { runSite } from './run.ts'
import { siteSize } from './site.ts'
import { demand } from '../../../testing/demands.ts'

demand('whole-machine')

const withNginx = findProgram('nginx') === undefined ? test.skip : test

withNginx(
  'scrapes, changes and a failover at the large site trip no watchdog and fail no request (needs nginx)',
  async (t) => {
    t.timeout(240_000)
    const { faults, counts } = await runSite({
      size: { ...siteSize(1), certificates: 60 },
      seconds: 8,
      idleSeconds: 0.1,
      scrapeEveryMs: 4000,
      changeEveryMs: 2000,
      checkInterval: '20s',
      workers: 1,
      log: (text) => t.log(text),
    })
    t.deepEqual(faults, [])
    t.like(counts, { scrapes: 2, changes: 4 })
    t.true(counts.requests > 100)
  },
)
