/** Starts or ends the local node's override that serves the VIPs without a quorum, from the machine's console. */
import type { ApiProblem } from '../../node/api/contract/types.ts'
import { ConnectionFailed, request } from '../../node/cli/core/client.ts'
import { Refusal } from './refusal.ts'

/** Rejects with `Refusal`. */
export async function setServeAlone(socketPath: string, enabled: boolean): Promise<{ readonly enabled: boolean }> {
  const change = enabled ? { method: 'POST', body: { poweredOff: true } } : { method: 'DELETE' }
  const { status, body } = await request({ socketPath }, { ...change, path: '/api/v1/quorum/serve-alone' }).catch(
    (error: unknown) => {
      if (!(error instanceof ConnectionFailed)) throw error
      throw new Refusal('node-silent', 'The node of this machine does not respond. Wait until it runs.')
    },
  )
  if (status < 400) return { enabled }
  throw new Refusal('failed', (body as Partial<ApiProblem> | undefined)?.detail ?? `The node responded with ${status}.`)
}
