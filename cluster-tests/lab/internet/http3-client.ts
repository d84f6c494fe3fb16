/**
 * The internet client over HTTP/3: `gtlsclient` of ngtcp2. That program sends one batch of requests, so each batch has
 * a new connection, which stays idle for the think time after its handshake.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { postBody, serverName, sitePorts, timeoutMs, type Client, type Outcome, type Target } from './calls.ts'

/** RFC 9114 §8.1. */
const H3_NO_ERROR = 0x100
const H3_REQUEST_REJECTED = 0x10b
const stoppedByGoaway = 'nghttp3_conn_submit_request: ERR_CONN_CLOSING'

/** Works in the current directory. */
export function http3Client({ address }: Target): Client {
  const send: Client['send'] = async (method, paths, thinkMs) => {
    const directory = mkdtempSync('http3-')
    const [upload, logFile] = [join(directory, 'upload'), join(directory, 'log')]
    writeFileSync(upload, postBody)
    const args = [
      '--no-quic-dump',
      '--no-http-dump',
      '--exit-on-all-streams-close',
      `--sni=${serverName}`,
      `--download=${directory}`,
      `--http-method=${method}`,
      ...(method === 'POST' ? [`--data=${upload}`] : []),
      ...(thinkMs > 0 ? [`--delay-stream=${thinkMs}ms`] : []),
      address,
      String(sitePorts.https),
      ...paths.map((path) => `https://${serverName}${path}`),
    ]
    // It logs every frame, and a pipe would wake this process for each line.
    const file = openSync(logFile, 'w')
    const child = spawn('gtlsclient', args, { stdio: ['ignore', 'ignore', file], timeout: thinkMs + timeoutMs })
    // If a GOAWAY precedes its requests, it only waits for the close. A browser would open a new connection at once.
    const watch = setInterval(() => {
      const soFar = readFileSync(logFile, 'latin1')
      if (soFar.includes(stoppedByGoaway)) child.kill()
      else if (soFar.includes('response headers started')) clearInterval(watch)
    }, 500)
    await once(child, 'close')
    clearInterval(watch)
    closeSync(file)
    const log = readFileSync(logFile, 'latin1')
    const outcomes = paths.map((path, index) => ({
      bytes: statSync(join(directory, basename(path)), { throwIfNoEntry: false })?.size ?? 0,
      ...endOfStream(log, 4 * index),
    }))
    rmSync(directory, { recursive: true })
    return outcomes
  }
  return { send, close: () => undefined }
}

function endOfStream(log: string, id: number): Omit<Outcome, 'bytes'> {
  const stream = `stream 0x${id.toString(16)}`
  const status = new RegExp(`${stream} \\[:status: (\\d+)`).exec(log)?.[1] ?? 'missing'
  const code = Number(new RegExp(`HTTP stream ${id} closed with error code (\\d+)`).exec(log)?.[1])
  if (code === H3_NO_ERROR) return status === '200' ? {} : { error: `status ${status}` }
  if (code >= 0) return { error: `reset with 0x${code.toString(16)}`, isUnprocessed: code === H3_REQUEST_REJECTED }
  const close = /frm rx .* CONNECTION_CLOSE\S* error_code=\S*\((0x\w+)\)/.exec(log)?.[1]
  const hasGoaway = log.includes(stoppedByGoaway)
  const wasClosedIdle = Number(close) === H3_NO_ERROR && !log.includes(`${stream} submit request`)
  return {
    error: close === undefined ? (/ERR_\w+/.exec(log)?.[0] ?? 'timeout') : `connection closed with ${close}`,
    isUnprocessed: hasGoaway || wasClosedIdle,
  }
}
