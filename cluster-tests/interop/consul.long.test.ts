/** A Consul outage of a minute, with a real agent and a real cluster. */
import { checkConsulCluster } from './consul-cluster.ts'
import { consulProgram } from './consul.ts'
import { testWith } from './programs.ts'

testWith(consulProgram)('a cluster keeps its members while Consul is down for a minute', async (t) => {
  await checkConsulCluster(t, 60_000)
})
