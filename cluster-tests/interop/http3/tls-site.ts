/** A proxy in this process with an HTTP/3 listener, for tests that change its certificates or read its counters. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { ExecutionContext } from 'ava'
import { TestProxy } from '../../../node/traffic/proxy/testing/proxy.ts'
import { materialOf } from '../../../node/traffic/proxy/testing/tls.ts'
import type { TlsMaterial } from '../../../node/traffic/proxy/tls/material.ts'

export interface TlsSiteOptions {
  /** Fields of the listener's `tls`. */
  readonly tls?: object
  readonly material?: TlsMaterial
  /** Further fields of the document. */
  readonly document?: object
}

/**
 * The member responds with the request's header fields as JSON.
 * @param address of the listener; no other test file may use it
 */
export async function startTlsSite(t: ExecutionContext, address: string, options: TlsSiteOptions = {}) {
  const member = createServer((request, response) => {
    request.resume().on('end', () => response.end(JSON.stringify(request.headers)))
  })
  await new Promise<void>((resolve) => member.listen(0, '127.0.0.1', resolve))
  const complaints: string[] = []
  const site = await TestProxy.start(1, { log: (level, text) => void (level !== 'info' && complaints.push(text)) })
  t.teardown(async () => {
    await site.stop()
    member.close().closeAllConnections()
  })
  await site.proxy.setTlsMaterial(options.material ?? (await materialOf()))
  const tls = { certificates: ['one', 'two', 'wild'], ...options.tls }
  const listener = { address, protocol: 'https', http3: true, tls }
  const apply = (fields: object = {}, sections = options.document): Promise<unknown> =>
    site.apply({
      ...(site.document([(member.address() as AddressInfo).port], { listener: { ...listener, ...fields } }) as object),
      ...sections,
    })
  await apply()
  return { port: site.port, proxy: site.proxy, apply, complaints, errors: () => site.proxy.listeners()[0]!.errorsTotal }
}
