/** A resolver on loopback that follows CNAMEs between authoritative servers, which do not leave their zones. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { decode, encode, streamDecode, streamEncode, type Packet, type Question } from 'dns-packet'
import type { DnsServer } from '../../node/base/dns/exchange.ts'
import type { Owner } from './programs.ts'

export async function startStubResolver(owner: Owner, serverOf: (name: string) => DnsServer): Promise<DnsServer> {
  const resolve = async (question: Question): Promise<Packet> => {
    const { address, port } = serverOf(question.name)
    const client = createSocket('udp4')
    client.send(encode({ type: 'query', questions: [question] }), port, address)
    const [bytes] = await once(client, 'message', { signal: AbortSignal.timeout(5000) }).finally(() => client.close())
    const response = decode(bytes)
    const { answers = [] } = response
    const last = answers.at(-1)
    if (last?.type !== 'CNAME' || question.type === 'CNAME') return response
    const rest = await resolve({ ...question, name: last.data })
    return { ...rest, answers: [...answers, ...(rest.answers ?? [])] }
  }
  const socket = createSocket('udp4', (bytes, { address, port }) => {
    const { id, questions = [] } = decode(bytes)
    resolve(questions[0]!)
      .then((response) => socket.send(encode({ ...response, id, questions }), port, address))
      .catch(() => undefined)
  })
  await once(socket.bind(0, '127.0.0.1'), 'listening')
  const server = createServer((stream) => {
    stream.on('error', () => undefined)
    stream.on('data', (bytes: Buffer) => {
      const { id, questions = [] } = streamDecode(bytes)
      resolve(questions[0]!).then(
        (response) => stream.write(streamEncode({ ...response, id, questions })),
        () => stream.destroy(),
      )
    })
  })
  await once(server.listen(socket.address().port, '127.0.0.1'), 'listening')
  owner.teardown(() => {
    socket.close()
    server.close()
  })
  return { address: '127.0.0.1', port: socket.address().port }
}
