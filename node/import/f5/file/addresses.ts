/** Addresses and ports as tmsh writes them: `/Common/10.0.0.1%2:https` and `2001:db8::1.443`. Pure. */
import { readAddress } from '../../../config/values/address.ts'
import { partitionOf, valueOf, type F5Config, type F5Object } from './objects.ts'

/** tmsh prints a port by its name in /etc/services. */
const namedPorts = new Map(
  `any=0 *=0 echo=7 ftp-data=20 ftp=21 ssh=22 telnet=23 smtp=25 tacacs=49 domain=53 dns=53 bootps=67 bootpc=68 tftp=69 http=80
  www=80 hosts2-ns=81 xfer=82 kerberos=88 pop3=110 sunrpc=111 nntp=119 ntp=123 epmap=135 netbios-ns=137 netbios-dgm=138
  netbios-ssn=139 imap=143 snmp=161 snmptrap=162 bgp=179 ldap=389 https=443 snpp=444 microsoft-ds=445 kpasswd=464 smtps=465 urd=465
  isakmp=500 syslog=514 shell=514 printer=515 rtsp=554 submission=587 ipp=631 ldaps=636 rsync=873 ftps=990 imaps=993 pop3s=995
  socks=1080 openvpn=1194 icap=1344 ms-sql-s=1433 ms-sql-m=1434 ica=1494 ncube-lm=1521 radius=1812 radius-acct=1813
  mqtt=1883 nfs=2049 hbci=3000 squid=3128 msft-gc=3268 msft-gc-ssl=3269 mysql=3306 ms-wbt-server=3389 diameter=3868 pharos=4443
  ipsec-nat-t=4500 commplex-main=5000 sip=5060 sips=5061 sip-tls=5061 xmpp-client=5222 postgres=5432 postgresql=5432 amqps=5671
  amqp=5672 sun-sr-https=6443 afs3-fileserver=7000 afs3-callback=7001 afs3-prserver=7002 irdmi=8000 vcom-tunnel=8001 http-alt=8008
  webcache=8080 tproxy=8081 us-cli=8082 us-srv=8083 radan-http=8088 pcsync-https=8443 pcsync-http=8444 ddi-tcp-1=8888
  cslistener=9000 etlservicemgr=9001 glrpc=9080 websm=9090 wap-wsp=9200 tungsten-https=9443 memcache=11211`
    .split(/\s+/)
    .map((pair) => [pair.split('=')[0]!, Number(pair.split('=')[1])]),
)

/** 0: any port. undefined: neither a port nor a known name. */
export function portOf(text: string): number | undefined {
  return /^\d{1,5}$/.test(text) && Number(text) <= 65535 ? Number(text) : namedPorts.get(text)
}

/** `host` keeps its folder: it may be the name of a node or of a virtual address. */
export function splitEndpoint(text: string): { readonly host: string; readonly port: number | undefined } {
  const at = text.lastIndexOf(text.split(':').length === 2 ? ':' : '.')
  return at < 0 ? { host: text, port: undefined } : { host: text.slice(0, at), port: portOf(text.slice(at + 1)) }
}

export interface RoutedAddress {
  readonly address: string
  readonly routeDomain: number
}

/** An address without `%` is in the default route domain of its owner's partition. undefined: the text is no address. */
export function routedAddress(text: string, owner: F5Object, config: F5Config): RoutedAddress | undefined {
  const [host = '', domain] = text.slice(text.lastIndexOf('/') + 1).split('%')
  const read = readAddress(host === 'any' || host === '*' ? '0.0.0.0' : host === 'any6' ? '::' : host)
  const partition = config.find('auth partition', partitionOf(owner.name))
  const routeDomain = Number(domain ?? valueOf(partition, 'default-route-domain') ?? 0)
  return read.ok && Number.isInteger(routeDomain) ? { address: read.address, routeDomain } : undefined
}
