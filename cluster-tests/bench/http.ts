/**
 * CPU per request for small responses over keep-alive connections: the proxy benchmark's case `small` with few features.
 *
 * `npm run bench -- http [--json FILE] [--runs N] [--seconds S] [--connections N]`
 */
import { parseArgs } from 'node:util'

const { values } = parseArgs({
  options: {
    json: { type: 'string' },
    runs: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '6' },
    connections: { type: 'string' },
  },
})
const { connections, ...forwarded } = values
if (connections !== undefined) process.env['HAECHI_BENCH_CONNECTIONS'] = connections
const flags = Object.entries({ case: 'small', features: 'few', ...forwarded })
process.argv = [...process.argv.slice(0, 2), ...flags.map(([name, value]) => `--${name}=${value}`)]
await import('./proxy.ts')
