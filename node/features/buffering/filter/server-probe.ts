/** Asks the pools that have sent this worker no response yet which server software they run. */
import type { FilterContext } from '../../../traffic/proxy/http/filter.ts'
import { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { Peer } from '../../../traffic/proxy/http/stream.ts'
import { Subrequest } from '../../../traffic/proxy/http/subrequest.ts'
import type { PoolRuntime } from '../../../traffic/proxy/pool/pool.ts'
import { needsLength, noteServer } from '../../../traffic/proxy/pool/server-software.ts'

/** With less, a busy WSGI server would get the body in chunks. With more, one that ignores the probe would delay streams. */
const timeoutMs = 5000

/**
 * Sends `OPTIONS *`, which concerns no resource (RFC 9110 §9.3.7), with the host of `request`.
 * @param done called once, when `needsLength` knows all that it will
 * @returns a function that cancels the probes
 */
export function probeServers(
  context: FilterContext,
  client: Peer,
  request: Head,
  pools: readonly PoolRuntime[],
  done: () => void,
): () => void {
  const host = request.hostField < 0 ? '' : `Host: ${request.valueAt(request.hostField)}\r\n`
  // Parsed as HTTP/1.0, which needs no Host.
  const bytes = Buffer.from(`OPTIONS * HTTP/1.0\r\n${host}\r\n`, 'latin1')
  const head = new Head()
  head.parseRequest(bytes, 0, bytes.length, 1)
  head.host = request.host
  const open = new Set<Subrequest>()
  const cancel = (): void => {
    clearTimeout(timer)
    for (const probe of open) probe.cancel()
  }
  const end = (): void => {
    cancel()
    done()
  }
  // A subrequest's own timeout would count against the member.
  const timer = setTimeout(end, timeoutMs)
  for (const pool of pools.filter((one) => needsLength([one]) === undefined)) {
    const probe: Subrequest = new Subrequest(context, client, {
      onHead: (response) => {
        if (needsLength([pool]) === undefined) noteServer(pool, -1, response)
      },
      onEnd: () => {
        open.delete(probe)
        if (open.size === 0) end()
      },
    })
    if (probe.send(pool, head) === '') open.add(probe)
  }
  if (open.size === 0) end()
  return cancel
}
