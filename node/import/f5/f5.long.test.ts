import test from 'ava'
import { noFiles } from '../draft/files.ts'
import type { Conversion } from '../conversion.ts'
import { convert } from '../import.ts'

/** At least 2,000 HTTPS virtual servers in 10 partitions, each with its own pool of five, certificate and iRule. */
function largeFile(addresses: number): string {
  return Array.from({ length: Math.max(2000, addresses) }, (_, index) => {
    const name = `/Team${index % 10}/app${index}`
    const host = index % addresses
    const members = [1, 2, 3, 4, 5].map((member) => `10.${index >> 8}.${index & 255}.${member}:80 { }`)
    return `ltm pool ${name} { members { ${members.join(' ')} } monitor /Common/http }
ltm profile client-ssl ${name} { defaults-from clientssl cert ${name}.crt key ${name}.key }
ltm rule ${name} {
  when HTTP_REQUEST { if { [HTTP::path] eq "/old${index}" } { HTTP::redirect "https://example.com/" } }
}
ltm virtual ${name} {
  destination 172.16.${host >> 7}.${1 + (host & 127)}:${443 + Math.floor(index / addresses)}
  ip-protocol tcp
  pool ${name}
  persist { cookie { default yes } }
  profiles { http { } tcp { } ${name} { context clientside } }
  rules { ${name} }
  source-address-translation { type automap }
}\n`
  }).join('')
}

test('2,000 virtual servers are imported within 20 s', (t) => {
  const before = process.cpuUsage()
  const { problems, virtualServers } = convert(largeFile(250), 'f5') as Conversion
  const { user, system } = process.cpuUsage(before)
  t.log(`${Math.round((user + system) / 1000)} ms of CPU`)
  t.deepEqual(problems, [])
  t.is(virtualServers!.filter(({ status }) => status !== 'locked').length, 2000)
  t.true(user + system < 20e6)
})

test('more addresses than a document holds are reported, and a selection fits', (t) => {
  const text = largeFile(2001)
  const all = convert(text, 'f5') as Conversion
  t.regex(all.problems[0]!.message, /select some of them.*2,?000/)
  t.is(all.virtualServers!.length, 2001)
  t.deepEqual((convert(text, 'f5', noFiles, { virtualServers: ['/Team1/*'] }) as Conversion).problems, [])
})
