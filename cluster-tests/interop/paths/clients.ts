/** Sends many request targets byte for byte, over each HTTP version. */
import { Agent, get } from 'node:http'
import { connect } from 'node:http2'
import { gtlsclient } from '../http3/gtlsclient.ts'
import { encodeNonAscii } from '../../../node/config/values/path.ts'

/** @returns the status for each target; 0: the stream was reset */
export type Client = (address: string, port: number, host: string, targets: readonly string[]) => Promise<number[]>

/** Node.js writes a target as Latin-1. */
const utf8Bytes = (target: string): string => Buffer.from(target).toString('latin1')

async function inBatches(
  targets: readonly string[],
  size: number,
  send: (batch: readonly string[]) => Promise<number[]>,
): Promise<number[]> {
  const statuses: number[] = []
  for (let at = 0; at < targets.length; at += size) statuses.push(...(await send(targets.slice(at, at + size))))
  return statuses
}

export const overHttp1: Client = async (address, port, host, targets) => {
  const agent = new Agent({ keepAlive: true })
  const send = (target: string): Promise<number> =>
    new Promise((resolve, reject) => {
      get({ host: address, port, path: utf8Bytes(target), headers: { host }, agent }, (response) =>
        response.resume().on('end', () => resolve(response.statusCode!)),
      ).on('error', reject)
    })
  return inBatches(targets, 8, (batch) => Promise.all(batch.map(send))).finally(() => agent.destroy())
}

export const overHttp2: Client = (address, port, host, targets) =>
  inBatches(targets, 50, (batch) => {
    const session = connect(`https://${address}:${port}`, { rejectUnauthorized: false })
    const send = (target: string): Promise<number> =>
      new Promise((resolve, reject) => {
        const stream = session.request({ ':path': utf8Bytes(target), ':authority': host })
        stream.on('response', (headers) => resolve(headers[':status']!)).resume()
        stream.on('error', (error) => (stream.rstCode > 0 && !session.destroyed ? resolve(0) : reject(error)))
      })
    return Promise.all(batch.map(send)).finally(() => session.destroy())
  })

/**
 * The client program cannot send a fragment or unescaped non-ASCII text.
 * It saves a body under the text after the last slash, so that is in the query.
 */
export const overHttp3: Client = (address, port, host, targets) =>
  inBatches(targets, 500, async (batch) => {
    const paths = batch.map((target) => `${encodeNonAscii(target.replace(/#.*/, ''))}?/body`)
    const { responses, log } = await gtlsclient(address, port, paths, { serverName: host })
    if (responses.some(({ code }) => code === undefined)) throw new Error(`an HTTP/3 stream stayed open:\n${log}`)
    return responses.map(({ status }) => status)
  })
