/** The profiles that every BIG-IP has, and that bigip.conf therefore leaves out. Pure. */

const namesByType: Readonly<Record<string, string>> = {
  tcp: `tcp tcp-legacy tcp-lan-optimized tcp-wan-optimized tcp-mobile-optimized mptcp-mobile-optimized f5-tcp-lan f5-tcp-wan
    f5-tcp-mobile f5-tcp-progressive wom-tcp-lan-optimized wom-tcp-wan-optimized wam-tcp-lan-optimized wam-tcp-wan-optimized
    apm-forwarding-client-tcp apm-forwarding-server-tcp splitsession-default-tcp`,
  udp: 'udp udp_gtm_dns udp_decrement_ttl udp_preserve_ttl',
  fastl4: 'fastL4 full-acceleration apm-forwarding-fastL4',
  fasthttp: 'fasthttp',
  http: 'http http-explicit http-transparent',
  http2: 'http2',
  'client-ssl': 'clientssl clientssl-secure clientssl-insecure-compatible',
  'server-ssl': 'serverssl serverssl-secure serverssl-insecure-compatible apm-default-serverssl',
  'http-compression': 'httpcompression wan-optimized-compression',
  'web-acceleration': 'webacceleration optimized-caching optimized-acceleration',
  'one-connect': 'oneconnect',
  'web-security': 'websecurity',
  statistics: 'stats',
}
const namedAfterType =
  'analytics tcp-analytics request-log stream websocket httprouter ntlm ftp tftp dns sip rtsp ipother'

/** The type of each profile. */
export const builtInProfiles: ReadonlyMap<string, string> = new Map([
  ...Object.entries(namesByType).flatMap(([type, names]) => names.split(/\s+/).map((name) => [name, type] as const)),
  ...namedAfterType.split(' ').map((name) => [name, name] as const),
])

/** Where a profile differs from the defaults of its type, in a property that is translated. */
export const builtInProperties: ReadonlyMap<string, Readonly<Record<string, string>>> = new Map<
  string,
  Record<string, string>
>([
  ['http-explicit', { 'proxy-type': 'explicit' }],
  ['http-transparent', { 'proxy-type': 'transparent' }],
  ['udp_gtm_dns', { 'idle-timeout': '5', 'datagram-load-balancing': 'enabled' }],
])
