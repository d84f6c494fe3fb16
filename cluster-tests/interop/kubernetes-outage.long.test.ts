/** A lab cluster whose kube-apiserver is down for a minute. Needs root. */
import test from 'ava'
import { findProgram } from '../../testing/find-program.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { createLab } from '../lab/lab.ts'
import { kubePrograms, startKubeApiServer } from './kube-apiserver.ts'
import { checkEndpointDiscovery } from './kubernetes-endpoints.ts'

const missing = kubePrograms.filter((program) => findProgram(program) === undefined)
const obstacle = missing.length > 0 ? `needs ${missing.join(', ')}` : await whyNoHosts('nft', 'ss', 'curl')

skipIf(test.serial, obstacle)('no request fails while the API server is down for a minute', async (t) => {
  t.timeout(480_000)
  const lab = await createLab({ name: `kubo${process.pid}` })
  t.teardown(() => lab.destroy())
  const kube = await startKubeApiServer({ host: lab.host('client') })
  t.teardown(() => kube.close())
  await lab.startCluster()
  await checkEndpointDiscovery(t, lab, kube, 60_000)
})
