/** A short run of `npm run drill -- distant`. */
import { randomBytes } from 'node:crypto'
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms } from '../../vip/testing/prerequisites.ts'
import { whyNoHttp3 } from '../interop/http3/prerequisites.ts'
import { whyNoInternetClients } from '../lab/internet/clients.ts'
import { isFlawless, scoreTable } from '../lab/internet/score.ts'
import { createLab } from '../lab/lab.ts'
import { drillCluster } from './drill.ts'

demand('real-timing', 'whole-core')

const onLab = skipIf(test, whyNoInternetClients() || whyNoPrograms('ip', 'nft') || whyNoHttp3())

onLab('three hand-overs and a rolling restart fail no request of distant clients with packet loss', async (t) => {
  t.timeout(400_000)
  const lab = await createLab({ name: `i${randomBytes(4).toString('hex')}` })
  t.teardown(() => lab.destroy())
  const { scores, failures } = await drillCluster(t, lab, { handOvers: 3, everyMs: 5000, upgrades: true, seed: 1 })
  t.deepEqual(failures, [])
  t.true(isFlawless(scores), scoreTable(scores))
})
