/** Random nginx sites whose directives depend on their order. */
import { folders, officeAddress, type Draw, type Format, type PoolMembers } from './draw.ts'

const block = (title: string, lines: readonly string[]): string[] => [
  `${title} {`,
  ...lines.map((line) => `  ${line}`),
  '}',
]

function step(draw: Draw, from: string): string {
  const to = draw.oneOf(folders.filter((one) => !one.startsWith(from)))
  const test = draw.oneOf([
    `$uri ~ ^${draw.oneOf(folders)}/`,
    '$request_method = PUT',
    '$http_x_tier = gold',
    '$arg_view = full',
    '$host = other.test',
    '$zone = inner',
  ])
  const reply = draw.oneOf(['403', '410', `307 https://moved.test$uri`, '200 "at $uri"'])
  const rewrite = `rewrite ^${from}/(.*)$ ${to}/$1${draw.oneOf(['', '', '?view=full', '?'])}`
  return draw.oneOf([
    `${rewrite};`,
    // A redirect leaves the site, where two of them could make a loop.
    draw.oneOf([`${rewrite} last;`, `${rewrite} break;`, `${rewrite.replace(' /', ' https://moved.test/')} redirect;`]),
    `if (${test}) { ${rewrite} last; }`,
    `if (${test}) { set $zone inner; }`,
    `if (${test}) { return ${reply}; }`,
  ])
}

const headers = (draw: Draw): string[] =>
  draw.subset(0.2, [
    'expires 2h;',
    `add_header X-Stage ${draw.oneOf(['one', 'two always', '$zone'])};`,
    `proxy_set_header X-Seen ${draw.oneOf(['$uri', '$request_uri', '$zone'])};`,
    'proxy_set_header Host $host;',
    'proxy_hide_header X-Stage;',
  ])

function servers(draw: Draw, { steady, failing }: PoolMembers): string[] {
  return [`server ${failing};`, ...draw.oneOf([[`server ${steady};`], [`server ${steady} backup;`], []])]
}

export const nginx: Format = {
  name: 'nginx',
  site(draw, { name, bind, host, pools }) {
    const pass = (): string => `proxy_pass http://${name}-${draw.oneOf(Object.keys(pools))};`
    const location = (folder: string): string[] =>
      block(`location ${draw.oneOf(['', '', '^~ ', '~ ^'])}${folder}/`, [
        ...draw.upTo(3, () => step(draw, folder)),
        ...draw.subset(0.2, [`allow ${officeAddress}; deny all;`]),
        ...headers(draw),
        pass(),
      ])
    // The results do not depend on timing: either all requests fit the burst, or none leaves it during the test.
    const [rate, limit] = draw.oneOf([
      ['50r/s', 'burst=30'],
      ['50r/s', 'burst=30 delay=4'],
      ['1r/m', 'burst=6 nodelay'],
    ])
    return [
      `limit_req_zone $binary_remote_addr zone=${name}:64k rate=${rate};`,
      ...Object.entries(pools).flatMap(([pool, members]) => block(`upstream ${name}-${pool}`, servers(draw, members))),
      ...block('server', [
        `listen ${bind};`,
        ...(host === undefined ? [] : [`server_name ${host};`]),
        // Haechi always uses this status, because a 503 would count as an outage.
        'limit_req_status 429;',
        'port_in_redirect off;',
        'set $zone outer;',
        ...draw.upTo(2, () => step(draw, draw.oneOf(folders))),
        ...headers(draw),
        ...draw.subset(0.5, folders).flatMap(location),
        ...block('location /load/', [`limit_req zone=${name} ${limit};`, pass()]),
        ...block('location /', [pass()]),
      ]),
    ]
  },
  file(sites) {
    const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`)
    return ['events { worker_connections 900; }', ...block('http', ['access_log off;', ...paths, sites])].join('\n')
  },
  arguments: (file, directory) => ['-p', directory, '-c', file, '-e', 'stderr', '-g', 'daemon off; pid nginx.pid;'],
}
