/** The resident memory that a proxy needs for each idle HTTPS connection or WebSocket. */
import { setTimeout as sleep } from 'node:timers/promises'
import { residentBytes } from '../proxy/loads.ts'
import { ports } from '../proxy/systems.ts'
import type { Instance } from '../traffic/products.ts'
import { establish, getRequest, keepAliveRequest, repeat, type Client } from './client.ts'
import { fullHello } from './tls-session.ts'

const upgradeRequest = getRequest(
  '/',
  'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n',
)
/** A binary frame of 100 bytes, with a mask of zeros. */
const message = Buffer.concat([Buffer.from([0x82, 0x80 | 100]), Buffer.alloc(104)])

export interface IdleMemory {
  readonly eachKiB: number
  readonly totalMiB: number
}

/**
 * The first quarter of the connections also pays for compiled code and buffer pools, so only the rest counts.
 * @throws Error if a connection does not work after the measurement
 */
export async function measureIdleMemory(
  { host, pids, product }: Instance,
  isWebSocket: boolean,
  count: number,
  idleSeconds: number,
): Promise<IdleMemory> {
  const use = async (client: Client): Promise<Client> => {
    const outcome = await client.send(isWebSocket ? message : keepAliveRequest)
    if (outcome !== (isWebSocket ? 'echo' : 200)) throw new Error(`${product.name}: a connection failed: ${outcome}`)
    return client
  }
  const open = (): Promise<Client> =>
    isWebSocket
      ? establish({ host, port: ports.socket }, fullHello, upgradeRequest, 101).then(use)
      : establish({ host, port: ports.tls }, fullHello)
  const clients: Client[] = []
  const bytesWith = async (total: number): Promise<number> => {
    clients.push(...(await repeat(total - clients.length, open)))
    await sleep(idleSeconds * 1000)
    return residentBytes(pids[0]!)
  }
  const quarter = Math.floor(count / 4)
  const [beforeBytes, afterBytes] = [await bytesWith(quarter), await bytesWith(count)]
  await repeat(count, async (index) => (await use(clients[index]!)).close())
  return { eachKiB: (afterBytes - beforeBytes) / (count - quarter) / 1024, totalMiB: afterBytes / 2 ** 20 }
}
