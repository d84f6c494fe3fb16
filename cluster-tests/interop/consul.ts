/** A real Consul agent in development mode, with ACLs that deny by default, on a loopback address of its own. */
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fetchOnce, until } from '../e2e/dev-cluster.ts'
import { type Owner, startProgram } from './programs.ts'

/** For `testWith`: from `$HAECHI_DISCOVERY_PROGRAMS` or `PATH`. */
export const consulProgram =
  [process.env['HAECHI_DISCOVERY_PROGRAMS'] ?? [], process.env['PATH']?.split(delimiter) ?? []]
    .flat()
    .map((directory) => join(directory, 'consul'))
    .find((path) => path.startsWith('/') && existsSync(path)) ?? 'consul'

/** May read all services and nodes. */
export const readToken = '11111111-2222-3333-4444-555555555555'
/** Valid, but without any rights. */
export const powerlessToken = '99999999-2222-3333-4444-555555555555'
export const managementToken = 'aaaaaaaa-2222-3333-4444-555555555555'

export interface ConsulAgent {
  readonly url: string
  /** A PUT below `/v1` with the management token. */
  put(path: string, body?: object): Promise<void>
  /** Adds or replaces an instance of the service `web`. */
  register(id: string, fields: object): Promise<void>
  /** The current index of the service `web`. */
  index(): Promise<number>
  stop(): Promise<void>
}

/** The node is `agent` in the datacenter `dc1`. HTTP is on port 8500; `hcl` adds settings. */
export async function startConsul(t: Owner, address: string, hcl: readonly string[] = []): Promise<ConsulAgent> {
  const settings = [
    'disable_update_check = true',
    'ports { dns = -1, grpc = -1, serf_wan = -1 }',
    'connect { enabled = false }',
    'primary_datacenter = "dc1"',
    `acl { enabled = true, default_policy = "deny", tokens { master = "${managementToken}", agent = "${managementToken}" } }`,
    ...hcl,
  ]
  const options = ['-dev', '-node', 'agent', '-bind', address, '-client', address, '-log-level', 'warn']
  const program = startProgram(t, consulProgram, ['agent', ...options, ...settings.flatMap((one) => ['-hcl', one])])
  const url = `http://${address}:8500`
  const headers = { 'x-consul-token': managementToken }
  const put = async (path: string, body: object = {}): Promise<void> => {
    const response = await fetchOnce(`${url}/v1${path}`, {
      method: 'PUT',
      headers,
      body: JSON.stringify(body),
      timeoutMs: 30_000,
    })
    if (response.status !== 200) throw new Error(`PUT ${path}: ${response.status} ${response.body}`)
  }
  const Rules = 'service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }'
  await until('Consul accepts ACL policies', () => put('/acl/policy', { Name: 'read', Rules }).then(() => true)).catch(
    ({ message }: Error) => Promise.reject(new Error(`${message}\n${program.output()}`)),
  )
  await put('/acl/token', { SecretID: readToken, Policies: [{ Name: 'read' }] })
  await put('/acl/token', { SecretID: powerlessToken })
  return {
    url,
    put,
    register: (id, fields) => put('/agent/service/register', { ID: id, Name: 'web', ...fields }),
    index: async () => Number((await fetchOnce(`${url}/v1/health/service/web`, { headers })).headers['x-consul-index']),
    stop: () => program.stop('SIGKILL'),
  }
}
