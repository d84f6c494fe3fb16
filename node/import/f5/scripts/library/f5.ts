/** F5's commands, as source text for scripts. A blank line separates declarations. */
export const f5Library = String.raw`
function getfield(text: string, separator: string, field: string): string {
  return text.split(separator)[toInteger(field) - 1] ?? ''
}

/** The terminator is a length or a text. */
function substr(text: string, skip: string, terminator = ''): string {
  const rest = text.slice(Math.max(0, toInteger(skip)))
  if (/^\d*$/.test(terminator)) return rest.slice(0, Number(terminator) || undefined)
  return rest.split(terminator)[0]
}

function findstr(text: string, search: string, skip = '0', terminator = ''): string {
  return text.includes(search) ? substr(text.slice(text.indexOf(search)), skip, terminator) : ''
}

function lastLabels(name: string, count: string): string {
  return name.split('.').slice(-toInteger(count)).join('.')
}

function decodeBase64(text: string): string {
  try {
    return atob(text)
  } catch {
    throw new TclError('conversion error')
  }
}

function uriDecode(text: string): string {
  return text.replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)))
}

function uriEncode(text: string): string {
  return text.replace(/[^\w.~-]/g, (found) => '%' + found.charCodeAt(0).toString(16).padStart(2, '0'))
}

function uriQuery(uri: string, name?: string): string {
  const query = findstr(uri, '?', '1')
  if (name === undefined) return query
  return query.split('&').find((pair) => pair.startsWith(name + '='))?.slice(name.length + 1) ?? ''
}

function uriParts(uri: string) {
  const [, protocol = '', host = '', port, path = '', basename] =
    /^(?:(\w+):\/\/(\[[^\]]*\]|[^:/?]*)(?::(\d+))?)?([^?]*\/)?([^?]*)/.exec(uri)!
  return { protocol, host, port: port ?? (protocol === 'https' ? '443' : '80'), path, basename }
}

/** The path as the client sent it, which is what a BIG-IP compares. */
function rawPath(): string {
  return request.target.split('?')[0]
}

function normalizedPath(): string {
  return uriDecode(request.path).replace(/[\\/]+/g, '/')
}

function normalizedUri(): string {
  return normalizedPath() + uriDecode(request.target.slice(rawPath().length))
}

/** What servers may read the target as: /%61dmin, //admin and /admin;x are /admin. A dot segment gets 400. */
function otherSpellings(): Set<string> {
  const decode = (text: string, wanted: RegExp) =>
    text.replace(/%[\da-f]{2}/gi, (escape) => (wanted.test(uriDecode(escape)) ? uriDecode(escape) : escape))
  const search = decode(request.target.slice(rawPath().length), /[\w.~-]/)
  const plain = decode(request.path, /[:@=,+$]/)
  const split = decode(plain, /[/\\;]/).replaceAll('\\', '/')
  const paths = [plain, split].flatMap((path) => [path, path.replace(/;[^/]*/g, '')])
  const targets = new Set(paths.map((path) => path.replace(/\/+/g, '/') + search))
  targets.delete(request.target)
  return targets
}

/** A copy of the request with another target. What the rules do to it has no effect. */
function trialRequest(sent: ProxyRequest, target: string): ProxyRequest {
  const edited = new Map<string, string[]>()
  const getAll = (name: string) => edited.get(name.toLowerCase()) ?? sent.headers.getAll(name)
  const headers = {
    getAll,
    get: (name: string) => getAll(name).join('; '),
    delete: (name: string) => edited.set(name.toLowerCase(), []),
    append: (name: string, value: string) => edited.set(name.toLowerCase(), [...getAll(name), value]),
    *[Symbol.iterator]() {
      for (const name of new Set([...[...sent.headers].map(([name]) => name), ...edited.keys()]))
        for (const value of getAll(name)) yield [name, value]
    },
  }
  const { method, authority, clientAddress, clientPort, tlsVersion } = sent
  return {
    ...{ method, authority, clientAddress, clientPort, tlsVersion, target, headers, usePool() {}, setPersistenceKey() {} },
    get path() { return rawPath() },
    set path(path) { this.target = path + this.target.slice(rawPath().length) },
    get query() { return uriQuery(this.target) },
    set query(query) { this.target = rawPath() + '?' + query },
  } as unknown as ProxyRequest
}

/** Runs the rules on the other spellings of the target, and returns the first result that does not forward it. */
function tryOtherSpellings(sent: ProxyRequest, runRules: () => void): RuleFlow | undefined {
  if (!/[%;\\]|\/[/.]/.test(sent.target)) return undefined
  request = sent
  for (const target of otherSpellings()) {
    request = trialRequest(sent, target)
    flow = { disabled: {}, trial: { target, sent: sent.target } }
    runRules()
    if (flow.isRefused || flow.reply !== undefined) return flow
  }
  return undefined
}

/** A signature in a URL covers the target as it was sent. */
function asSent(text: string): string {
  if (flow?.trial === undefined) return text
  const { target, sent } = flow.trial
  return text.includes(target) ? text.replace(target, () => sent) : text.replace(target.split('?')[0], () => sent.split('?')[0])
}

function headerValues(headers: ProxyHeaders, name: string): string[] {
  if (headers !== request.headers || name.toLowerCase() !== 'host') return headers.getAll(name)
  return request.authority === '' ? [] : [request.authority]
}

/** The last value, as on a BIG-IP. */
function headerValue(headers: ProxyHeaders, name: string): string {
  return headerValues(headers, name).at(-1) ?? ''
}

function headerNames(headers: ProxyHeaders): string[] {
  return [...headers].map(([name]) => name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase()))
}

/** Replaces the last value, as on a BIG-IP. */
function replaceHeader(headers: ProxyHeaders, name: string, value: string): void {
  setHeaderValues(headers, name, [...headers.getAll(name).slice(0, -1), value])
}

function setHeaderValues(headers: ProxyHeaders, name: string, values: string[]): void {
  headers.delete(name)
  for (const value of values) headers.append(name, value)
}

function isRedirect(): boolean {
  return [301, 302, 303, 305, 307].includes(response.status) && response.headers.has('location')
}

function basicCredentials(): [user: string, password: string] {
  const encoded = /^basic +(\S+)/i.exec(headerValue(request.headers, 'authorization'))?.[1] ?? ''
  let text = ''
  catches(() => (text = decodeBase64(encoded)))
  return [text.split(':')[0], findstr(text, ':', '1')]
}

function cookiesOf(headers: ProxyHeaders): string[] {
  if (headers !== request.headers) return headers.getSetCookie()
  return (headers.get('cookie') ?? '').split(';').map((cookie) => cookie.trim()).filter(Boolean)
}

function cookieName(cookie: string): string {
  return cookie.split(/[=;]/)[0].trim()
}

function cookieValue(headers: ProxyHeaders, name: string): string {
  const cookie = cookiesOf(headers).find((one) => cookieName(one) === name) ?? ''
  return findstr(cookie.split(';')[0], '=', '1').trim().replace(/^"(.*)"$/, '$1')
}

function storeCookies(headers: ProxyHeaders, cookies: string[]): void {
  if (headers !== request.headers) setHeaderValues(headers, 'set-cookie', cookies)
  else setHeaderValues(headers, 'cookie', cookies.length === 0 ? [] : [cookies.join('; ')])
}

function insertCookie(headers: ProxyHeaders, cookie: string): void {
  storeCookies(headers, [...cookiesOf(headers), cookie])
}

function editCookie(headers: ProxyHeaders, name: string, edit: (parts: string[]) => string[]): void {
  const edited = cookiesOf(headers).map((one) => (cookieName(one) === name ? edit(one.split(/; */)).filter(Boolean).join('; ') : one))
  storeCookies(headers, edited.filter(Boolean))
}

function removeCookie(headers: ProxyHeaders, name: string): void {
  editCookie(headers, name, () => [])
}

function setCookieValue(headers: ProxyHeaders, name: string, value: string): void {
  editCookie(headers, name, (parts) => parts.with(0, name + '=' + value))
}

function setCookieAttribute(name: string, attribute: string, text: string): void {
  const isOther = (part: string, i: number) => i === 0 || cookieName(part).toLowerCase() !== attribute
  editCookie(response.headers, name, (parts) => [...parts.filter(isOther), text])
}

/** 128 binary digits. An IPv4 address is mapped into IPv6. */
function addressBits(address: string): string {
  const bits = (groups: string[], radix: number, width: number) =>
    groups.map((group) => parseInt(group, radix).toString(2).padStart(width, '0')).join('')
  const groupBits = (group: string) =>
    /^\d+(\.\d+){3}$/.test(group) ? bits(group.split('.'), 10, 8) : /^[\da-f]{1,4}$/i.test(group) ? bits([group], 16, 16) : '?'
  const halves = (address.includes(':') ? address : '::ffff:' + address).replace(/%0$/, '').split('::')
  const [head, tail] = halves.map((half) => half && half.split(':').map(groupBits).join(''))
  const all = tail === undefined ? head : head.padEnd(128 - tail.length, '0') + tail
  if (halves.length > 2 || !/^[01]{128}$/.test(all) || (!address.includes(':') && tail.length !== 48))
    throw new TclError('invalid IP address')
  return all
}

/** The family, and the leading bits that a prefix length or a netmask selects. Empty for ::/0. */
function networkBits(network: string): string {
  const [address, mask = '128'] = network.trim().split(/\/| +mask +/)
  const offset = address.includes(':') && !mask.includes('.') ? 0 : 96
  const length = /^\d+$/.test(mask) ? Number(mask) : /^(1*)0*$/.exec(addressBits(mask).slice(offset))?.[1].length
  if (length === undefined) throw new RangeError('the netmask is not contiguous')
  const bits = addressBits(address)
  const family = /^0{80}1{16}/.test(bits) ? '4' : '6'
  return offset + length === 0 ? '' : family + bits.slice(0, offset + length)
}

function sameNetwork(a: string, b: string): boolean {
  const [first, second] = [networkBits(a), networkBits(b)]
  return first.startsWith(second) || second.startsWith(first)
}

/** For a map, which would take an invalid address for one that is not listed. */
function validAddress(address: string): string {
  addressBits(address.trim())
  return address.trim().replace(/%0$/, '')
}

/** The longest key that matches, with its value. */
function findRecord(text: string, method: 'equals' | 'startsWith' | 'endsWith' | 'includes', records: string[][]) {
  const matching = records.filter(([key]) => (method === 'equals' ? text === key : text[method](key)))
  return matching.sort(([a], [b]) => b.length - a.length).at(0)
}

/** Like findRecord, but looks for the text in the keys. */
function searchRecord(text: string, method: 'startsWith' | 'endsWith' | 'includes', records: string[][]) {
  return records.find(([key]) => key[method](text))
}

function findNetwork(address: string, records: string[][]) {
  return findRecord(networkBits(address), 'startsWith', records.map((record) => [networkBits(record[0]), ...record]))?.slice(1)
}

function poolNamed(name: string): string {
  const pool = poolNames.get(name)
  if (pool === undefined) throw new TclError('no such pool')
  return pool
}

function selectPool(name: string): void {
  poolNamed(name)
  flow.pool = name
}

function memberAt(members: string[][], ...endpoint: string[]): string {
  const member = members.find(([, address, port]) => [address, address + ':' + port].includes(endpoint.join(':')))
  if (member === undefined) throw new TclError('no such pool member')
  return member[0]
}

/** As on a BIG-IP, a compressed body and replaced text are not searched. */
function rewriteBody(): void {
  const { replacements, isStreamDisabled, isRefused, reply } = flow
  if (replacements === undefined || isStreamDisabled || isRefused || reply !== undefined) return
  if (/gzip|deflate|br|zstd/i.test(response.headers.get('content-encoding') ?? '')) return
  const pattern = new RegExp(replacements.map(([search]) => '(' + search + ')').join('|'), 'gs')
  response.transformText((text) => text.replace(pattern, (_, ...groups) => replacements[groups.findIndex((group) => group !== undefined)][1]))
}

/** RFC 1321. Each character is a byte. */
function md5Digest(input: string): string {
  const text = asSent(input)
  const words = new Int32Array((((text.length + 8) >> 6) + 1) * 16)
  for (let i = 0; i <= text.length; i++) words[i >> 2] |= (i < text.length ? text.charCodeAt(i) & 255 : 128) << (i % 4) * 8
  words[words.length - 2] = text.length * 8
  const shifts = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21]
  let state = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476]
  for (let start = 0; start < words.length; start += 16) {
    let [a, b, c, d] = state
    for (let i = 0; i < 64; i++) {
      const round = i >> 4
      const mixed = [(b & c) | (~b & d), (d & b) | (~d & c), b ^ c ^ d, c ^ (b | ~d)][round]
      const word = words[start + ([i, 5 * i + 1, 3 * i + 5, 7 * i][round] % 16)]
      const sum = a + mixed + word + Math.floor(Math.abs(Math.sin(i + 1)) * 2 ** 32)
      const shift = shifts[round * 4 + (i % 4)]
      a = d
      d = c
      c = b
      b = (b + ((sum << shift) | (sum >>> (32 - shift)))) | 0
    }
    state = [a, b, c, d].map((value, i) => (value + state[i]) | 0)
  }
  return String.fromCharCode(...new Uint8Array(Int32Array.from(state).buffer))
}

function clientTlsVersion(): string {
  if (request.tlsVersion === '') throw new TclError('the connection does not use TLS')
  return request.tlsVersion
}

function activeMembers(pool: string): number {
  return haechi.members(pool).filter((member) => member.healthy).length
}

function httpRespond(status: number, body = '', headers: [string, string][] = []): void {
  if (flow.reply !== undefined) throw new TclError('multiple redirect or respond invocations')
  flow.reply = [status, body, headers]
}

function httpRedirect(location: string): void {
  httpRespond(302, '', [['location', location]])
}

/** Runs after all handlers of an event, because a later rule may still refuse the request. */
function sendReply(message: ProxyRequest | ProxyResponse): void {
  if (flow.isRefused) message.respond(403)
  else if (flow.reply !== undefined) message.respond(...flow.reply)
}

/** What the rules have decided about one request. */
interface RuleFlow {
  reply?: [status: number, body: string, headers: [string, string][]]
  isRefused?: boolean
  isStreamDisabled?: boolean
  replacements?: [search: string, replacement: string][]
  pool?: string
  isServerTlsDisabled?: boolean
  disabled: Record<string, boolean>
  trial?: { target: string; sent: string }
}
`
