/** The DNS server as dig and kdig see it, compared with Knot DNS on the same zone. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import test from 'ava'
import { startTestServer } from '../../node/features/gslb/service/server/testing/start.ts'
import { zone, zoneLines } from '../../node/features/gslb/service/server/testing/zone.ts'
import { findProgram } from '../../testing/find-program.ts'
import { startKnot } from './knot.ts'
import { testWith } from './programs.ts'

const { server, settings } = await startTestServer('127.53.2.1')
const haechi = { address: settings.addresses[0], port: settings.port }
test.after.always(() => server.stop())

interface Place {
  readonly address: string
  readonly port: number
}

async function run(client: 'dig' | 'kdig', { address, port }: Place, query: string): Promise<string> {
  const args = [`@${address}`, '-p', String(port), '+timeout=30', ...query.split(' ')]
  const { stdout, stderr } = await promisify(execFile)(findProgram(client)!, args).catch(
    (failure: { stdout: string; stderr: string }) => failure,
  )
  return stdout + stderr
}

/** The header, the EDNS fields, the question and the records. Knot's zone has another SOA record. */
function summary(report: string): string[] {
  return report
    .split('\n')
    .filter((line) => /HEADER|flags:|^;?[\w.]+\.\s|Truncated|[Ww]arning|WARNING|malformed/.test(line))
    .map((line) =>
      line
        .replace(/, id: \d+/, '')
        .replace(/\s+/g, ' ')
        .replace(/ \d+ IN SOA .*/, ' SOA'),
    )
}

testWith('dig', 'knotd')('dig gets the same responses as from Knot', async (t) => {
  const knot = await startKnot(t, { address: '127.53.2.2', zones: { [zone]: zoneLines('192.0.2.1') } })
  const queries = [
    `www.${zone} A`,
    `WwW.ExAmPlE.tEsT AAAA +norecurse`,
    `www.${zone} A +noedns`,
    `www.${zone} A +tcp`,
    `www.${zone} A +dnssec`,
    `www.${zone} A +ednsopt=65001:abcd +ednsflags=0x40`,
    `www.${zone} A +edns=1 +noednsnegotiation`,
    `www.${zone} ANY +notcp`,
    `www.${zone} MX`,
    `www.${zone} TYPE4000`,
    `alias.${zone} A`,
    `empty.${zone} A`,
    `Missing.Example.Test A`,
    `a.b.www.${zone} A`,
    `${zone} SOA`,
    `medium.${zone} TXT`,
    `medium.${zone} TXT +noedns +ignore`,
    `large.${zone} TXT +bufsize=4096`,
  ]
  for (const query of queries) {
    const [ours, theirs] = await Promise.all([run('dig', haechi, query), run('dig', knot, query)])
    t.regex(ours, /status: /, query)
    t.deepEqual(summary(ours), summary(theirs), query)
  }
})

testWith('dig')('dig is refused other zones, classes and transfers', async (t) => {
  t.regex(await run('dig', haechi, 'example.org A'), /status: REFUSED.*\n;; flags: qr rd;/)
  t.regex(await run('dig', haechi, 'version.bind CH TXT'), /status: REFUSED/)
  t.regex(await run('dig', haechi, `${zone} AXFR +comments`), /status: REFUSED[^]*Transfer failed/)
  t.regex(await run('dig', haechi, `${zone} SOA +opcode=notify`), /opcode: NOTIFY, status: NOTIMP/)
  t.regex(await run('dig', haechi, '+header-only'), /status: FORMERR/)
})

testWith('kdig')('kdig gets the scope of its client subnet, and several responses on one connection', async (t) => {
  const near = (subnet: string): Promise<string> => run('kdig', haechi, `near.${zone} TXT +subnet=${subnet}`)
  t.regex(await near('203.0.113.128/25'), /CLIENT-SUBNET: 203\.0\.113\.128\/25\/24[^]*"203 0 113"/)
  t.regex(await near('2001:db8:5::/56'), /CLIENT-SUBNET: 2001:db8:5::\/56\/48[^]*"2001 db8 5"/)
  t.regex(await run('kdig', haechi, `www.${zone} +subnet=10.0.0.0/8`), /CLIENT-SUBNET: 10\.0\.0\.0\/8\/0/)
  const before = server.status()[0]!.counters.connections
  t.is(
    await run('kdig', haechi, `+tcp +keepopen +short www.${zone} A www.${zone} AAAA`).then((text) =>
      text.replace(/\s+/g, ' '),
    ),
    '192.0.2.1 2001:db8::1 ',
  )
  t.is(server.status()[0]!.counters.connections, before + 1)
})
