/** Code that opens a connection must be paced by a budget (node/services/budget), or have a reason here why it is not. */
import test from 'ava'
import { globSync, readFileSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { codeFiles, root } from './import-graph.ts'

/** For each client, the files that ask a budget before they use it. */
const pacedBy: Readonly<Record<string, readonly string[]>> = {
  'api/auth/provider-client.ts': ['api/auth/provider-watch.ts'],
  'features/acme/service/{dns/*,protocol/http}.ts': ['features/acme/service/service.ts'],
  'features/auth/service/key-set.ts': ['features/auth/service/key-set.ts'],
  'features/backups/service/{s3,sftp}.ts': ['features/backups/service/service.ts'],
  'features/directory/service/ldap-connection.ts': ['features/directory/service/{account,contact,service}.ts'],
  'features/directory/service/radius-exchange.ts': ['features/directory/service/contact.ts'],
  'features/lists/service/download.ts': ['features/lists/service/publishers.ts'],
  'features/login/service/client.ts': ['features/login/service/connection.ts', 'observe/dependencies/token-contact.ts'],
  'features/outbound/service/{service,via-proxy}.ts': ['features/outbound/service/{account,service}.ts'],
  'operations/alarms/{connection,mail-token,syslog,webhook}.ts': ['operations/alarms/alarms.ts'],
  'traffic/certificates/ocsp-fetch.ts': ['traffic/certificates/ocsp-fetch.ts'],
}

const unpaced: Readonly<Record<string, readonly string[]>> = {
  'a library, whose callers are listed': ['base/{dns,http-client}/*.ts'],
  'it runs only on the request of an operator': [
    'api/routes/config/trial-request.ts',
    'cli/**',
    'features/compare/client.ts',
    'operations/backup/vips-in-use.ts',
    'operations/drills/*.ts',
    'operations/system/probes.ts',
  ],
  'it stays on this machine, or within the cluster': [
    'api/server.ts',
    'cluster/membership/local-address.ts',
    'features/kubernetes/service/model/ports.ts',
    'features/scripts/trial/peers.ts',
    'features/snmp/service/subagent.ts',
    'features/waf/filter/engine-queue.ts',
    'operations/updates/{agent,member}.ts',
  ],
  'it carries the traffic of clients': ['traffic/proxy/**'],
  'a health check, at the interval that the operator has set': [
    'features/gslb/service/sites/report-client.ts',
    'features/monitors/service/session.ts',
    'traffic/health/**',
  ],
  'the TTL of the records sets the pace, and the watcher has its own budget for names whose addresses fail': [
    'traffic/discovery/dns-client.ts',
  ],
  'a stream of each node, which reconnects with its own back-off and has no account that can be locked': [
    'features/consul/service/query.ts',
    'features/kubernetes/service/client/client.ts',
    'features/syslog/service/connection.ts',
    'features/tracing/service/collector.ts',
  ],
}

const connectors: readonly RegExp[] = [
  /^import (?!type )[^']*\b(connect|createConnection|createSocket|request|get|Resolver)\b[^']*'node:(net|tls|dgram|dns|dns\/promises|https?|http2)'/m,
  /^import (?!type |\{)[^']*'node:(net|tls|dgram|dns|dns\/promises|https?|http2)'/m,
  /^import (?!type )[^']*\b(send|sendRequest|sendOutbound|exchange\w*)\b[^']*'[./]+\/base\/(http-client|dns)\//m,
  /^import (?!type )[^']*'(openid-client|undici|ssh2|nodemailer[^']*)'/m,
  /(await|void|return|=>?|\() ?fetch\(|\bnew WebSocket\(/,
  /\bprepareProgram\('(sftp|ssh|curl)'/,
]
const asksBudget =
  /\.(runIfDue\(|allowsUserRequest\b)|[bB]udget\w*\)?\??\.waitMs\b|budgetOf\(\w+\)\.waitMs\b|\bnew BudgetGate\(/

const read = (file: string): string => readFileSync(join(root, file), 'utf8')
const connects = (text: string): boolean => connectors.some((pattern) => pattern.test(text))
const clients: string[] = codeFiles().filter(
  (file) => file.startsWith('node/') && !/\.test\.ts$|\/(testing|console)\//.test(file) && connects(read(file)),
)
const patterns: string[] = [...Object.keys(pacedBy), ...Object.values(unpaced).flat()]

test('every file that opens a connection is paced by a budget, or is known to need none', (t) => {
  t.deepEqual(
    clients.filter((file) => !patterns.some((pattern) => matchesGlob(file, `node/${pattern}`))),
    [],
  )
})

test('the files that pace a client ask a budget', (t) => {
  t.deepEqual(
    Object.values(pacedBy)
      .flat()
      .filter((pattern) => {
        const files = globSync(`node/${pattern}`, { cwd: root })
        return files.length === 0 || !files.every((file) => asksBudget.test(read(file)))
      }),
    [],
  )
})

test('every entry is still needed', (t) => {
  t.deepEqual(
    patterns.filter((pattern) => !clients.some((file) => matchesGlob(file, `node/${pattern}`))),
    [],
  )
})

test('the search finds each way to connect, but no server and no type', (t) => {
  for (const text of [
    "import { connect as connectTls } from 'node:tls'",
    "import {\n  request,\n} from 'node:https'",
    "import https from 'node:https'",
    "import { readBody, send } from '../../base/http-client/send.ts'",
    "import * as oidc from 'openid-client'",
    'const response = await fetch(url, { signal })',
  ])
    t.true(connects(text), text)
  for (const text of [
    "import { createServer, isIP } from 'node:net'",
    "import type { request } from 'node:http'",
    "import { readBody } from '../../base/http-client/send.ts'",
    'await this.#fetch()',
  ])
    t.false(connects(text), text)
})
