/** TCP keepalive against a real kernel: `vanishing-peers.ts` in a network namespace. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import test from 'ava'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'

const inNamespace = skipIf(test, await whyNoHosts('nft', 'ss', 'unshare'))
const program = join(import.meta.dirname, 'vanishing-peers.ts')

for (const transport of ['net', 'auto']) {
  inNamespace(
    `connections to vanished clients and members end, and a change keeps the sockets (${transport})`,
    async (t) => {
      const env = { ...process.env, HAECHI_TRANSPORT: transport }
      await t.notThrowsAsync(promisify(execFile)('unshare', ['--net', process.execPath, program], { env }))
    },
  )
}
