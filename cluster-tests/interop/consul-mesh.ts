/** A real Consul agent with Connect, and its built-in sidecars. */
import type { ExecutionContext } from 'ava'
import { fetchOnce, until } from '../e2e/dev-cluster.ts'
import { consulProgram, managementToken, startConsul, type ConsulAgent } from './consul.ts'
import { accepts, startProgram } from './programs.ts'
import { startWebServer } from './web-server.ts'

/** Has the permissions that the manual lists, for the identity `edge`. */
export const edgeToken = '22222222-2222-3333-4444-555555555555'

export interface Mesh extends ConsulAgent {
  /** A request below `/v1`, by default with the management token. */
  call<Body>(method: string, path: string, body?: object, token?: string): Promise<Body>
  /** Starts a web server on port 9001 of `address`, and its sidecar on port 9443. */
  startService(name: string, address: string): Promise<void>
  /** Adds or replaces the intention from `edge`. */
  setIntention(destination: string, action: 'allow' | 'deny'): Promise<void>
}

export async function startMesh(t: ExecutionContext, agentAddress: string): Promise<Mesh> {
  const agent = await startConsul(t, agentAddress, ['connect { enabled = true }'])
  const call = async <Body>(method: string, path: string, body?: object, token = managementToken): Promise<Body> => {
    const request = { method, headers: { 'x-consul-token': token }, timeoutMs: 30_000 }
    const response = await fetchOnce(`${agent.url}/v1${path}`, {
      ...request,
      ...(body && { body: JSON.stringify(body) }),
    })
    if (response.status !== 200) throw new Error(`${method} ${path}: ${response.status} ${response.body}`)
    return JSON.parse(response.body) as Body
  }
  const readable = ['web', 'web-sidecar-proxy', 'native', 'billing', 'billing-proxy']
  const rules = readable.map((name) => `service "${name}" { policy = "read" }`).join(' ')
  const Rules = `service "edge" { policy = "write" } node_prefix "" { policy = "read" } ${rules}`
  await agent.put('/acl/policy', { Name: 'edge', Rules })
  await agent.put('/acl/token', { SecretID: edgeToken, Policies: [{ Name: 'edge' }] })
  await until('the CA is ready', async () => (await call<{ Roots: [] }>('GET', '/connect/ca/roots')).Roots.length > 0)
  const intentions = new Map<string, string>()
  return {
    ...agent,
    call,
    startService: async (name, address) => {
      await startWebServer(t, address, 9001)
      const Proxy = {
        LocalServiceAddress: address,
        Config: { bind_address: address, local_connect_timeout_ms: 30_000, handshake_timeout_ms: 30_000 },
      }
      // Replaces the default checks, which run only every 10 s.
      const SidecarService = { Address: address, Port: 9443, Proxy, Check: { TTL: '1h', Status: 'passing' } }
      await agent.register(name, { Name: name, Address: address, Port: 9001, Connect: { SidecarService } })
      const options = ['-sidecar-for', name, '-http-addr', agent.url, '-token', managementToken]
      const sidecar = startProgram(t, consulProgram, ['connect', 'proxy', ...options])
      t.teardown(() => sidecar.stop('SIGKILL'))
      await sidecar.until('the sidecar listens', () => accepts(9443, address))
    },
    setIntention: async (DestinationName, Action) => {
      const intention = { SourceName: 'edge', SourceType: 'consul', DestinationName, Action }
      const id = intentions.get(DestinationName)
      if (id !== undefined) return agent.put(`/connect/intentions/${id}`, intention)
      intentions.set(DestinationName, (await call<{ ID: string }>('POST', '/connect/intentions', intention)).ID)
    },
  }
}
