import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import test, { type ExecutionContext } from 'ava'
import { Client, PagedResultsControl, PresenceFilter } from 'ldapts'
import { searchDns } from './ldap-paging.ts'

function ber(tag: number, ...parts: (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)))
  return Buffer.concat([Buffer.of(tag, content.length), content])
}

/** Searches a server that has these pages. A number is the result code of a page that fails. */
async function search(t: ExecutionContext, pages: readonly (string[] | number)[]): Promise<string[]> {
  const server = createServer((socket) => {
    socket
      .on('error', () => undefined)
      .on('data', (request: Buffer) => {
        const send = (...parts: Buffer[]) => socket.write(ber(0x30, request.subarray(2, 5), ...parts))
        const result = (tag: number, code: number) => ber(tag, ber(10, Buffer.of(code)), ber(4), ber(4))
        if (request[5] === 0x60) send(result(0x61, 0))
        if (request[5] !== 0x63) return
        const index = Number(/page(\d)/.exec(request.toString('latin1'))?.[1] ?? 0)
        const page = pages[index]!
        if (typeof page === 'number') return void send(result(0x65, page))
        for (const dn of page) send(ber(0x64, ber(4, dn), ber(0x30)))
        const value = ber(0x30, ber(2, '\0'), ber(4, index + 1 < pages.length ? `page${index + 1}` : ''))
        send(result(0x65, 0), ber(0xa0, ber(0x30, ber(4, PagedResultsControl.type), ber(4, value))))
      })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  const client = new Client({ url: `ldap://127.0.0.1:${(server.address() as AddressInfo).port}` })
  t.teardown(() => client.unbind())
  await client.bind('', '')
  const found: string[] = []
  for await (const dn of searchDns(client, 'dc=test', new PresenceFilter({ attribute: 'cn' }))) found.push(dn)
  return found
}

test('an empty page with a cookie is not the end of the results', async (t) => {
  t.deepEqual(await search(t, [[], ['cn=a'], [], [], ['cn=b'], []]), ['cn=a', 'cn=b'])
})

test('a size limit on a later page is an error, not a shorter result', async (t) => {
  await t.throwsAsync(search(t, [['cn=a'], 4]), { code: 4 })
})
