/**
 * Head buffers and access-log records are reused across connections. However a request ends, no data of one client may
 * reach another client or its member. Clients, members and the kernel act at random here, and every part of a request
 * carries its name.
 */
import test from 'ava'
import { FakeProxy, type FakeConnection } from '../testing/fake-transport.ts'

const seed = Number(process.env['SEED'] ?? process.env['HAECHI_SEED'] ?? Math.floor(Math.random() * 2 ** 31))

/** A seeded random generator (mulberry32). */
function randomFrom(start: number): () => number {
  let state = start
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let t = Math.imul(state ^ (state >>> 15), 1 | state)
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32
  }
}

const names = (text: string): string[] => [...new Set(text.match(/q\d+q/g) ?? [])]
/** What a member was sent, request by request. */
const requests = (text: string): string[] => text.split(/(?=(?:GET|POST) \/q)/).filter((part) => part !== '')

function proxyOf(): FakeProxy {
  const members = (first: number, count: number): object[] =>
    Array.from({ length: count }, (_, i) => ({
      name: `m${first + i}`,
      address: `192.0.2.${first + i}`,
      port: 80,
      maxConnections: 3,
    }))
  const route = {
    name: 'r',
    pool: 'web',
    mirror: { pool: 'shadow' },
    retries: {
      attempts: 2,
      after: ['connect-failure', 'reset', 'timeout'],
      statuses: [503],
      maxBodyBytes: 1024,
      budgetPercent: 100,
    },
  }
  return new FakeProxy({
    pools: [
      {
        name: 'web',
        connectionReuse: 'always',
        healthCheck: { type: 'none' },
        members: members(10, 3),
        queue: { maxLength: 4, timeout: '5s' },
      },
      { name: 'shadow', healthCheck: { type: 'none' }, members: members(30, 1) },
    ],
    listeners: [
      {
        name: 'web',
        address: '127.0.0.1',
        port: 80,
        via: true,
        requestId: { respond: true, trust: true },
        accessLog: {},
        routes: [route],
      },
    ],
  })
}

interface Peer {
  readonly connection: FakeConnection
  /** Names of its requests. */
  readonly own: Set<string>
  /** The rest of a body. */
  rest: string
}

test(`aborted, early-response, upgraded, mirrored, queued and retried requests never mix; replay: SEED=${seed}`, async (t) => {
  const happened = { answers: 0, early: 0, upgrades: 0, copies: 0, retried: 0 }
  for (let run = 0; run < 40; run++) {
    const random = randomFrom(seed + run)
    const chance = (share: number): boolean => random() < share
    const one = <T>(of: readonly T[]): T | undefined => of[Math.floor(random() * of.length)]
    const proxy = proxyOf()
    const clients: Peer[] = []
    const connected = new Set<FakeConnection>()
    /** The number of responses sent on each member connection. */
    const answered = new Map<FakeConnection, number>()
    const tunnels = new Set<FakeConnection>()
    let next = 0

    const ask = (client: Peer): void => {
      if (client.rest !== '') {
        client.connection.receives(client.rest)
        client.rest = ''
        return
      }
      const name = `q${++next}q`
      client.own.add(name)
      const body = chance(0.3) ? name.repeat(1 + Math.floor(random() * 40)) : ''
      const more = `${chance(0.2) ? 'Connection: close\r\n' : body === '' && chance(0.1) ? 'Connection: upgrade\r\nUpgrade: x\r\n' : ''}${body === '' ? '' : `Content-Length: ${body.length}\r\n`}`
      const cut = chance(0.5) ? body.length : Math.floor(body.length / 2)
      client.rest = body.slice(cut)
      client.connection.receives(
        `${body === '' ? 'GET' : 'POST'} /${name} HTTP/1.1\r\nHost: ${name}\r\nX-Request-Id: ${name}\r\nX-Padding: ${name.repeat(Math.floor(random() ** 4 * 1500))}\r\n${more}\r\n${body.slice(0, cut)}`,
      )
    }
    const answer = (member: FakeConnection): void => {
      const asked = requests(member.sent)
      const done = answered.get(member) ?? 0
      if (tunnels.has(member) || asked.length <= done) return
      const request = asked[done]!
      const [name] = names(request)
      answered.set(member, done + 1)
      if (member.held.length > 0) happened.early++
      if (/upgrade: x/i.test(request) && chance(0.8)) {
        happened.upgrades++
        tunnels.add(member)
        return member.receives(`HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n${name}`)
      }
      happened.answers++
      member.receives(
        `HTTP/1.1 ${chance(0.15) ? '503 No' : '200 OK'}\r\nContent-Length: ${name!.length}\r\nX-Name: ${name}\r\n\r\n${name}`,
      )
    }

    for (let step = 0; step < 400; step++) {
      const open = clients.filter(({ connection }) => !connection.isClosed && !connection.isEnded)
      const members = proxy.connections.filter(({ isClosed }) => !isClosed)
      const client = one(open)
      const member = one(members)
      const what = random()
      if (client === undefined || (open.length < 14 && what < 0.1))
        clients.push({ connection: proxy.client(), own: new Set(), rest: '' })
      else if (what < 0.4) {
        if (!client.connection.paused) ask(client)
      } else if (what < 0.43) client.connection.breaks('ECONNRESET')
      else if (what < 0.46) client.connection.stuck = true
      else if (what < 0.5) {
        if (client.connection.held.length > 0) client.connection.drains()
      } else if (member === undefined) proxy.passes(100)
      else if (!connected.has(member)) {
        connected.add(member)
        // Writes to this connection block until the test drains it.
        member.stuck = chance(0.3)
        if (chance(0.85)) member.connects()
        else member.breaks('ECONNREFUSED')
      } else if (what < 0.58) {
        if (member.held.length > 0) member.drains()
      } else if (what < 0.6) member.breaks('ECONNRESET')
      else if (what < 0.61) proxy.passes(1000)
      else answer(member)
      await Promise.resolve()
    }
    for (const member of proxy.connections) if (!member.isClosed && member.held.length > 0) member.drains()

    const seen = new Map<string, number>()
    for (const member of proxy.connections) {
      for (const request of requests(member.taken)) {
        const found = names(request)
        t.is(found.length, 1, `run ${run}: a member got parts of ${found.join()}`)
        if (member.address === '192.0.2.30:80') happened.copies++
        else seen.set(found[0]!, (seen.get(found[0]!) ?? 0) + 1)
      }
    }
    for (const count of seen.values()) if (count > 1) happened.retried++
    for (const { connection, own } of clients) {
      for (const name of names(connection.sent + connection.taken))
        t.true(own.has(name), `run ${run}: a client got ${name} of another`)
      for (const [, id, name] of connection.sent.matchAll(/X-Name: (q\d+q)\r\nVia: [^\r]*\r\nX-Request-Id: (q\d+q)/gi))
        t.is(id, name)
    }
  }
  for (const [what, count] of Object.entries(happened)) t.true(count > 0, `no ${what}`)
})
