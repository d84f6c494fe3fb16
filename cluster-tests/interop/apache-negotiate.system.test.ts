/** Haechi in front of two real Apache servers that sign in connections by Negotiate with NTLM inside, as IIS does. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { apacheNeeds, startApache } from './apache.ts'
import { proxyTo, testOnTransports } from './haechi.ts'
import { scratchDirectory } from './programs.ts'

testOnTransports(
  apacheNeeds,
  'a user signs in through round robin, and no anonymous client is served as that user',
  async (t, transport) => {
    const users = join(scratchDirectory(t), 'users')
    writeFileSync(users, 'EXAMPLE:user1:test-password\n')
    const { url } = await proxyTo(t, transport, [await startApache(t, users), await startApache(t, users)])
    /** Two requests on one connection; status and user of each. */
    const curl = async (...args) => {
      const each = ['--output', '/dev/null', `${url}/page`]
      const { stdout } = await promisify(execFile)(
        'curl',
        ['--silent', '--write-out', '%{http_code} %header{x-user}\n', ...args, ...each, ...each],
        { env: { NTLM_USER_FILE: users } },
      )
      return stdout
        .trim()
        .split('\n')
        .map((line) => line.trim())
    }
    for (let round = 0; round < 2; round++) {
      t.deepEqual(await curl('--negotiate', '--user', ':'), ['200 EXAMPLE\\user1', '200 EXAMPLE\\user1'])
      for (let client = 0; client < 3; client++) t.deepEqual(await curl(), ['401', '401'])
    }
  },
)
