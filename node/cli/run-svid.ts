/** `haechi run --svid DIR`: keeps the key pair `svid` and the authority `svid-bundle` current. */
import { isDeepStrictEqual } from 'node:util'
import { followSvidDirectory, readSvidDirectory, type SvidFiles } from '../traffic/certificates/svid-directory.ts'
import type { Log } from '../observe/node-log/log.ts'
import type { Certificates } from '../traffic/proxy/tls/material.ts'

/** Resolves when the first SVID is in use. Without one, the process ends with code 1. */
export async function followSvid(
  directory: string,
  log: Log,
  use: (certificates: Certificates) => Promise<void>,
): Promise<void> {
  let active: SvidFiles | undefined
  const load = async (svid: SvidFiles): Promise<void> => {
    if (isDeepStrictEqual(svid, active)) return
    await use({
      keyPairs: [{ name: 'svid', chain: svid.chain, key: svid.key }],
      authorities: [{ name: 'svid-bundle', certificates: svid.bundle, revocations: '' }],
    })
    active = svid
    log('info', `SVID of ${svid.id} loaded`)
  }
  try {
    await load(await readSvidDirectory(directory))
  } catch (error) {
    process.stderr.write(`--svid: ${(error as Error).message}\n`)
    process.exit(1)
  }
  void followSvidDirectory(directory, load, (cause) => log('error', `${cause}; the previous SVID stays active`))
}
