/** The kinds of work of the fairness benchmark. */
import { backendPort } from '../proxy/systems.ts'
import { memberHosts } from '../traffic/members.ts'
import { closingRequest, getRequest, keepAliveRequest } from './client.ts'
import { surgeCases, type SurgeCase } from './surge-cases.ts'
import { fullHello, type Hello } from './tls-session.ts'

export interface FairnessCase extends Pick<SurgeCase, 'name' | 'text' | 'setup'> {
  readonly request: Buffer
  /** With it, each request has a TLS connection of its own. */
  readonly hello?: Hello
}

const surgeCase = (name: string): SurgeCase => surgeCases.find((one) => one.name === name)!

const member = { name: 'a', address: memberHosts[0], port: backendPort, maxConnections: 1 }
const pools = ['web', 'echo'].map((name) => ({
  name,
  members: [member],
  healthCheck: { type: 'none' },
  queue: { maxLength: 2000 },
}))

export const fairnessCases: FairnessCase[] = [
  {
    ...surgeCase('handshakes'),
    text: 'a full handshake with RSA 3072, and one request',
    setup: { rsaBits: 3072 },
    request: closingRequest,
    hello: fullHello,
  },
  { ...surgeCase('requests'), request: keepAliveRequest },
  {
    ...surgeCase('waf'),
    text: 'a request that one engine inspects without the screen',
    request: getRequest('/search?item=chair', 'User-Agent: bench\r\nAccept: */*\r\n'),
  },
  {
    name: 'pool',
    text: 'a request that queues for the only connection slot',
    setup: { plainListener: {}, document: { pools } },
    request: keepAliveRequest,
  },
]
