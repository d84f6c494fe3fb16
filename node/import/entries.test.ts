/** Imports that offer their sites as entries. */
import test from 'ava'
import { mergeParts } from '../config/change/merge.ts'
import { validateInput } from '../config/typed.ts'
import { parseYaml } from '../config/yaml/yaml.ts'
import { cutOverList } from './cut-over.ts'
import { entryOfferFor } from './entry-offer.ts'
import { convert } from './import.ts'
import { expandedOf } from '../config/testing/revisions.ts'

const files = { read: (path: string) => [{ path, text: 'a.pem [alpn h2] A.test\nb.pem b.test\nc.pem\n' }] }
const offered = (text: string, format = 'nginx', entries = {}) => convert(text, format, files, { entries })
const certificatesOf = ({ document }) => document.sites.map(({ hosts, certificate }) => `${hosts[0]} ${certificate}`)

const server = (host: string, more = '') =>
  `server { listen 443 ssl; server_name ${host}; ${more} location / { proxy_pass http://127.0.0.1:9000; } }\n`
const nginx = `ssl_certificate /ssl/common.pem;
${server('main.test')}${server('*.apps.test', 'ssl_certificate /ssl/apps.pem; lua_need_request_body on;')}
${server('shop.test', 'ssl_certificate /ssl/shop.pem; ssl_certificate /ssl/shop-rsa.pem;')}`

const frontend = (options: string) => `defaults\nmode http\nfrontend main\nbind :443 ssl ${options}
${['a', 'b', 'c'].map((name) => `use_backend web if { hdr(host) -i ${name}.test }`).join('\n')}
backend web\nserver one 10.0.0.1:80\n`

const withAdded = (base, part) => mergeParts(base, [{ ...part, 'x-haechi-part': 'add' }]).value

test('each nginx server is an entry with its certificate, and the default one serves the other names', (t) => {
  const made = offered(`http { ${nginx} }`)
  t.deepEqual(certificatesOf(made).toSorted(), ['*.apps.test apps', 'main.test common', 'shop.test shop'])
  t.like(
    made.document.sites.find(({ name }) => name === 'main-test'),
    { defaultOn: ['https-443'] },
  )
  t.deepEqual(
    made.document.listeners[0].routes.map(({ name }) => name),
    ['trace'],
  )
  const { certificates } = expandedOf(made.document).listeners[0].tls
  t.deepEqual([certificates[0], certificates.length], ['common', 4])
  t.deepEqual(parseYaml(made.yaml).document, made.document)
})

test('entries change neither the notes, nor the needed certificates, nor the cut-over steps', (t) => {
  const [routed, made] = [convert(`http { ${nginx} }`, 'nginx'), offered(`http { ${nginx} }`)]
  t.true(made.notes.length > 0)
  t.deepEqual([made.notes, made.certificates], [routed.notes, routed.certificates])
  t.deepEqual(cutOverList(made.cutOver), cutOverList(routed.cutOver))
})

test('an HAProxy site has the only certificate of its port, or the one whose SNI filter names it', (t) => {
  const of = (options: string) => certificatesOf(offered(frontend(options), 'haproxy'))
  t.deepEqual(of('crt /ssl/all.pem'), ['a.test all', 'b.test all', 'c.test all'])
  t.deepEqual(of('crt-list /ssl/list'), ['a.test a', 'b.test b', 'c.test undefined'])
})

const bigip = `ltm pool /Common/web { members { /Common/10.0.0.1:80 { address 10.0.0.1 } } }
${['a', 'b'].map((name) => `ltm profile client-ssl /Common/${name} { server-name ${name}.test cert /Common/${name}.crt key /Common/${name}.key }`).join('\n')}
ltm rule /Common/hosts { when HTTP_REQUEST { if { [string tolower [getfield [HTTP::host] : 1]] eq "b.test" } { pool /Common/web } } }
ltm virtual /Common/www { destination /Common/192.0.2.7:443 ip-protocol tcp pool /Common/web rules { /Common/hosts }
  profiles { /Common/http { } /Common/a { context clientside } /Common/b { context clientside } } }
ltm virtual /Common/plain { destination /Common/192.0.2.7:80 ip-protocol tcp pool /Common/web rules { /Common/hosts }
  profiles { /Common/http { } } }`

test('a BIG-IP site has the certificate of its profile, and keeps its VIP in a cluster with other VIPs', (t) => {
  const made = offered(bigip, 'f5')
  t.deepEqual(certificatesOf(made), ['b.test b'])
  t.deepEqual(made.document.sites[0].listen, [{ listener: 'www' }, { listener: 'plain' }])
  const { document } = validateInput(withAdded({ vips: [{ name: 'main', address: '192.0.2.1' }] }, made.document))
  t.deepEqual(expandedOf(document).listeners, expandedOf(made.document).listeners)
})

test('a site that the cluster has in routes stays in routes', (t) => {
  const { document } = convert(
    `http { ssl_certificate /ssl/common.pem; ${server('x.test')}${server('shop.test')} }`,
    'nginx',
  )
  const made = offered(`http { ${nginx} }`, 'nginx', entryOfferFor(document))
  t.deepEqual(made.document.sites.map(({ hosts }) => hosts[0]).toSorted(), ['*.apps.test', 'main.test'])
})

test('the cut-over list names a site that the cluster has, and the pool of one', (t) => {
  const sites = [{ name: 'a-test', hosts: ['a.test'], servers: ['10.0.0.9:80'], poolName: 'web' }]
  const cluster = { nodes: [], document: validateInput({ sites }).document }
  const steps = cutOverList(offered(frontend('crt /ssl/all.pem'), 'haproxy').cutOver, cluster)
  t.deepEqual(steps.find(({ text }) => text.includes('already has')).subjects, ['pools/web', 'sites/a-test'])
})

test('an import does not replace the entry that serves its host on other listeners', (t) => {
  const first = offered(`http { ${nginx} }`).document
  const offer = entryOfferFor(first)
  t.is(offered(`http { ${nginx} }`, 'nginx', offer).document.sites.length, 3)
  const { document } = offered('server { listen 80; server_name shop.test; return 404; }', 'nginx', offer)
  t.is(document.sites, undefined)
  t.true(validateInput(withAdded(first, document)).ok)
})

test('a host stays in routes if a virtual server that is not selected has it too', (t) => {
  const sitesOf = (...virtualServers: string[]) =>
    convert(bigip, 'f5', files, { entries: {}, virtualServers }).document.sites
  t.deepEqual([sitesOf('www'), sitesOf('www', 'plain').length], [undefined, 1])
})
