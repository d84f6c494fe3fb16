/** `haechi certificate sync`: uploads the SVID and the trust bundle that a mesh's agent writes to a directory. */
import { resolve } from 'node:path'
import type { Command } from 'commander'
import type { CertificateDetail } from '../../../api/contract/types.ts'
import type { SvidFiles } from '../../../traffic/certificates/svid-directory.ts'
import type { Connection } from '../../core/connection.ts'
import type { CommandContext } from '../../core/context.ts'
import { Failure, printable } from '../../core/terminal.ts'

export function addSyncCommand(certificate: Command, context: CommandContext): void {
  certificate
    .command('sync')
    .description('store a SPIFFE SVID as NAME and its trust bundle as NAME-bundle, if they have changed')
    .argument('<directory>', 'where spiffe-helper or the Istio agent writes them')
    .option('--name <name>', 'name of the key pair', 'svid')
    .option('--watch', 'keep running, and store each renewal')
    .action(async (path: string, { name, watch }: { name: string; watch?: boolean }, command: Command) => {
      const { followSvidDirectory, readSvidDirectory } = await import('../../../traffic/certificates/svid-directory.ts')
      const { terminal } = context
      const directory = resolve(terminal.cwd, path)
      const upload = async ({ id, chain, key, bundle }: SvidFiles): Promise<void> => {
        const api = await context.connect(command)
        const stored = [
          ...(await store(api, `${name}-bundle`, bundle, { kind: 'authority', certificates: bundle })),
          ...(await store(api, name, chain, { certificate: chain, key })),
        ]
        const outcome = stored.length === 0 ? 'nothing has changed' : `stored ${stored.join(' and ')}`
        context.print(command, { id, stored }, () => `${id}: ${outcome}.\n`)
      }
      if (watch === true)
        return followSvidDirectory(directory, upload, (cause) => terminal.err(`${printable(cause)} (retrying)\n`))
      await upload(
        await readSvidDirectory(directory).catch((error: Error) => Promise.reject(new Failure(error.message))),
      )
    })
}

/** Returns the name, unless the store has this PEM already. An authority keeps its revocation lists. */
async function store(api: Connection, name: string, pem: string, body: object): Promise<string[]> {
  const path = `/certificates/${encodeURIComponent(name)}`
  try {
    // Even a refused write has brought the node up to date, so the comparison below holds for the cluster.
    await api.call('PUT', path, { body, headers: { 'if-none-match': '*' } })
    return [name]
  } catch (error) {
    if (!(error instanceof Failure) || error.problem !== 'certificate-changed') throw error
  }
  const known = await api.call<CertificateDetail>('GET', path)
  if (known.pem === pem) return []
  await api.call('PUT', path, { body: { ...body, ...(known.revocations ? { revocations: known.revocations } : {}) } })
  return [name]
}
