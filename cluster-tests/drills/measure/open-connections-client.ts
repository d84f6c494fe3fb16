/**
 * Keeps TCP connections open, in the client's namespace: `open-connections-client.ts PORT COUNT BUSY ADDRESS…`.
 * Opens COUNT connections to each address and prints `ready`. The first BUSY of them send an HTTP request every 20 ms,
 * the others stay idle. For each line of standard input it sends a request on every connection and prints, as JSON,
 * one result per connection: empty when it works, else what happened. Ends with standard input.
 */
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { readAnswer } from './response.ts'

const [port, count, busy, ...addresses] = process.argv.slice(2)
const patienceMs = 10_000

/** Returns a function that sends one request, after those before it. */
function open(host: string): () => Promise<string> {
  const socket = connect({ host, port: Number(port), noDelay: true })
  let failure = ''
  let text = ''
  let settle = (): void => undefined
  const fail = (why: string): void => {
    failure ||= `${host}: ${why}`
    settle()
  }
  socket.on('error', (error) => fail(error.message)).on('close', () => fail('closed'))
  socket.on('data', (chunk: Buffer) => {
    text += chunk.toString('latin1')
    if (readAnswer(text) !== undefined) settle()
  })
  const request = async (): Promise<string> => {
    if (failure !== '') return failure
    text = ''
    const timer = setTimeout(() => fail('no response'), patienceMs)
    await new Promise<void>((resolve) => {
      settle = resolve
      socket.write('GET / HTTP/1.1\r\nHost: lab\r\n\r\n')
    })
    clearTimeout(timer)
    return failure
  }
  let last = Promise.resolve('')
  return () => (last = last.then(request))
}

async function keepBusy(request: () => Promise<string>): Promise<void> {
  while ((await request()) === '') await delay(20)
}

const connections = addresses.flatMap((host) => Array.from({ length: Number(count) }, () => open(host)))
const check = (): Promise<string[]> => Promise.all(connections.map((request) => request()))
console.log((await check()).find((failure) => failure !== '') ?? 'ready')
for (const [index, request] of connections.entries()) if (index % Number(count) < Number(busy)) void keepBusy(request)
for await (const _ of createInterface(process.stdin)) console.log(JSON.stringify(await check()))
process.exit(0)
