/** Fifty ordinary requests and fifty with textbook attack strings, as HTTP/1.1 text. */

const browser = 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0'
const encode = encodeURIComponent

function request(line: string, headers: Record<string, string> = {}, body?: string): string {
  const length = body === undefined ? {} : { 'Content-Length': String(Buffer.byteLength(body)) }
  const all = { Host: 'shop.example', 'User-Agent': browser, Accept: '*/*', Connection: 'close', ...length, ...headers }
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`)
  return `${line} HTTP/1.1\r\n${lines.join('')}\r\n${body ?? ''}`
}

const get = (target: string, headers?: Record<string, string>): string => request(`GET ${target}`, headers)
const post = (type: string, body: string): string => request('POST /submit', { 'Content-Type': type }, body)
const query = (value: string): string => get(`/search?q=${encode(value)}`)
const form = (value: string): string => post('application/x-www-form-urlencoded', `page=2&text=${encode(value)}`)
const json = (value: unknown): string => post('application/json', JSON.stringify({ id: 7, item: { note: value } }))
const xml = (value: string): string => post('application/xml', `<order><note><![CDATA[${value}]]></note></order>`)
const multipart = (value: string, fileName = 'photo.jpg'): string =>
  post(
    'multipart/form-data; boundary=next',
    `--next\r\nContent-Disposition: form-data; name="text"\r\n\r\n${value}\r\n` +
      `--next\r\nContent-Disposition: form-data; name="file"; filename="${fileName}"\r\nContent-Type: image/jpeg\r\n\r\nJFIF\r\n--next--\r\n`,
  )
const carriers = [query, form, json, xml, multipart]

const phrases = [
  'red shoes, size 42',
  "O'Brien's order",
  'kim@mail.example',
  '서울 날씨',
  '50% off & free delivery',
  'select a colour',
]

export const ordinary: readonly string[] = [
  ...carriers.flatMap((carrier) => phrases.map((phrase) => carrier(phrase))),
  ...['/', '/index.html', '/assets/app.3f9c1a.js', '/img/logo%402x.png', '/robots.txt'].map((path) => get(path)),
  get('/products?page=2&sort=-price&filter%5Bcolour%5D=red'),
  get('/orders/123e4567-e89b-12d3-a456-426614174000'),
  get('/login?next=%2Faccount%2Forders'),
  get('/', { Cookie: 'session=8f14e45fceea167a; theme=dark' }),
  get('/api/me', { Authorization: 'Bearer abc.def.ghi' }),
  get('/video.mp4', { Range: 'bytes=0-1023' }),
  get('/', { Referer: 'https://search.example/?q=shoes', 'Accept-Language': 'ko-KR,ko;q=0.9,en;q=0.8' }),
  get('/', { 'If-None-Match': 'W/"5e15153d-120f"' }),
  get('/', { 'User-Agent': 'curl/8.5.0' }),
  get('/', { Host: '192.0.2.1' }),
  request('HEAD /'),
  request('OPTIONS /api', { Origin: 'https://app.example', 'Access-Control-Request-Method': 'POST' }),
  request('POST /logout', {}, ''),
  json([1, 2.5, null, true, { nested: [] }]),
  post('application/json; charset=utf-8', '{}'),
]

const attacks = [
  "' OR '1'='1",
  '1 UNION SELECT name, password FROM users',
  '<script>alert(1)</script>',
  '<img src=x onerror=alert(1)>',
  '../../../etc/passwd',
  '; cat /etc/passwd',
  '<?php phpinfo(); ?>',
]

export const malicious: readonly string[] = [
  ...carriers.flatMap((carrier) => attacks.map((attack) => carrier(attack))),
  get('/.git/config'),
  get('/backup.sql'),
  get('/?page=http://192.0.2.1/shell.txt'),
  get('/?a=%00'),
  get('/?next=%0d%0aSet-Cookie:%20a=b'),
  get(`/?${encode('<script>')}=1`),
  get('/', { 'User-Agent': 'sqlmap/1.7' }),
  get('/', { Cookie: `id=${encode("1' OR '1'='1")}` }),
  get('/', { Referer: '<script>alert(1)</script>' }),
  get('/', { 'X-Note': '() { :; }; echo test' }),
  query('java.lang.Runtime'),
  request('PROPFIND /'),
  multipart('hello', 'shell.php'),
  post('application/json', '{"a": '),
  post('application/x-unknown', 'a'),
]
