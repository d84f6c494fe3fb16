/** `haechi kubernetes check` and `connect`, from the command line to the plan and the API. */
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { parseAllDocuments, stringify } from 'yaml'
import { createApi } from '../../../api/server.ts'
import { TestNode } from '../../../api/testing/node.ts'
import { makeCertificate } from '../../../traffic/certificates/testing/chain.ts'
import type { Terminal } from '../../../cli/core/terminal.ts'
import { runCli } from '../../../cli/program.ts'

const examples = join(import.meta.dirname, '../../../../docs/examples')
const example = readFileSync(join(examples, 'kubernetes/migration.yaml'), 'utf8')
const [service, shop, admin] = parseAllDocuments(example).map((document) => document.toJS())
const listOf = (...items: object[]): string => JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
const kubeconfig = (cluster: object, user: object): string =>
  stringify({
    'current-context': 'prod',
    contexts: [{ name: 'prod', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1', ...cluster } }],
    users: [
      { name: 'u', user },
      { name: 'unused', user: { exec: { command: 'unused' } } },
    ],
  })

function setup(t: ExecutionContext, files: Readonly<Record<string, string>> = {}, env: object = {}) {
  const cwd = mkdtempSync(join(tmpdir(), 'haechi-kube-'))
  t.teardown(() => rmSync(cwd, { recursive: true }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }
  /** The output, and the exit code in the last line. */
  async function run(line: string, input = ''): Promise<string> {
    let output = ''
    const out = (text: string): void => void (output += text)
    const terminal: Partial<Terminal> = {
      out,
      err: out,
      cwd,
      env: { HOME: cwd, HAECHI_DIR: cwd, ...env },
      readInput: async () => input,
    }
    const code = await runCli(['kubernetes', ...line.split(' ')], terminal as Terminal)
    return `${output}exit ${code}`
  }
  return { cwd, run }
}

test('files, folders, Lists and Helm output give the same report, for any present class', async (t) => {
  const { run } = setup(t, {
    'all.yaml': example,
    'app/a.json': listOf(service, shop),
    'app/b/c.yml': stringify(admin),
  })
  const report = await run('check all.yaml')
  t.regex(report, /blocked +Ingress default\/admin\n.*configuration-snippet.*\n2 served, 1 blocked\n.*exit 5$/s)
  t.is(await run('check app'), report)
  t.is(
    await run('check -', `---\n# Source: empty\n---\n${example.replace('name: shop', 'name: shop\n  annotations:')}`),
    report,
  )
  t.regex(await run('check all.yaml --class nginx -n a --json'), /"namespace": "a".*"served": 1,.*exit 0$/s)
  t.regex(await run('check all.yaml --class ngnix'), /No object has the class ngnix.*exit 1$/s)
})

test('addresses are checked against the operator’s pools only if they are given', async (t) => {
  const { run } = setup(t, { 'haechi.yaml': readFileSync(join(examples, 'kubernetes.yaml'), 'utf8') })
  const moved = { ...service, status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } }
  t.regex(await run('check - --config haechi.yaml', listOf(moved)), /changes from 192.0.2.1 to 10.77.0.111.*exit 4$/s)
  const pooled = { ...service, metadata: { name: 'db', annotations: { 'metallb.io/address-pool': 'dmz' } } }
  t.regex(await run('check -', listOf(service, pooled)), /2 served\n.*exit 0$/s)
  t.regex(await run('check - --config haechi.yaml', listOf(pooled)), /^refused.*dmz.*exit 5$/s)
})

test('Secrets and Gateways are planned without the API server’s defaults', async (t) => {
  const { run } = setup(t, { 'plain.yaml': readFileSync(join(examples, 'kubernetes.yaml'), 'utf8') })
  const { pem, keyPem } = await makeCertificate('shop.example.com', { names: ['shop.example.com'] })
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'web' } }
  const tls = { ...secret, type: 'kubernetes.io/tls', stringData: { 'tls.crt': pem, 'tls.key': keyPem } }
  const common = { apiVersion: 'gateway.networking.k8s.io/v1', metadata: { name: 'web' } }
  const listeners = [{ name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'web' }] } }]
  const gateway = { ...common, kind: 'Gateway', spec: { gatewayClassName: 'envoy', listeners } }
  const rules = [{ backendRefs: [{ name: 'web', port: 80 }] }]
  const route = { ...common, kind: 'HTTPRoute', spec: { parentRefs: [{ name: 'web' }], rules } }
  t.regex(await run('check -', listOf(service, tls, gateway, route)), /3 served\n.*exit 0$/s)
  t.regex(await run('check -', listOf(route)), /^unchecked.*exit 4$/s)
  const secure = { ...shop, spec: { ...shop.spec, tls: [{ hosts: ['shop.example.com'], secretName: 'web' }] } }
  t.regex(
    await run('check - --config plain.yaml', listOf(service, tls, secure)),
    /X-Real-IP.*Strict-Transport-Security.*no longer redirected to HTTPS.*exit 4$/s,
  )
  t.regex(await run('check -', listOf(service, tls, secure)), /assumes `profile: ingress-nginx`.*exit 0$/s)
  const annotations = {
    'nginx.ingress.kubernetes.io/auth-type': 'basic',
    'nginx.ingress.kubernetes.io/auth-secret': 'web',
  }
  const guarded = { ...shop, metadata: { name: 'shop', annotations } }
  const users = { ...secret, stringData: { auth: `kim:$2y$05$${'e'.repeat(53)}` } }
  t.regex(await run('check -', listOf(service, guarded)), /1 served, 1 blocked/)
  t.regex(await run('check -', listOf(service, guarded, users)), /2 served\n/)
  t.regex(await run('check - --config plain.yaml', listOf(service, guarded, users)), /pods get the Basic password/)
})

test('a faulty manifest is an error that names the place and the cause', async (t) => {
  const { run } = setup(t)
  for (const [from, to, error] of [
    ['deny all;', 'true', /-:28: .*configuration-snippet must be string/],
    ['  rules:', '  rule:', /-:13: \/spec.*rule/],
    ['k8s.io/v1', 'k8s.io/v1beta1', /must be networking.k8s.io\/v1,/],
    ['kind: Ingress', 'kind: ingress', /ingress is not a valid kind/],
    ['kind: Ingress', '', /needs apiVersion and kind/],
    ['spec:', '{{- if .Values.on }}\nspec:', /helm template/],
  ] as const)
    t.regex(await run('check -', example.replace(from, to)), error)
})

test('a live cluster is only read, page by page, and missing rights are reported', async (t) => {
  const methods = new Set<string | undefined>()
  const server = createServer(({ method, url = '' }, response) => {
    methods.add(method)
    const object = url.includes('/services')
      ? service
      : url.includes('continue=')
        ? admin
        : url.includes('/ingresses') && shop
    if (object === false) return response.writeHead(url.includes('/nodes') ? 403 : 404).end()
    const items = [{ ...object, metadata: { ...object.metadata, namespace: 'shop' } }]
    return response.end(
      JSON.stringify({ items, metadata: { resourceVersion: '1', continue: object === shop ? 'next' : '' } }),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close())
  const { run } = setup(t, {
    '.kube/config': kubeconfig({ server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }, {}),
  })
  t.regex(await run('check --live'), /2 served, 1 blocked\nThe user may not read nodes/)
  t.deepEqual([...methods], ['GET'])
})

test('plugins and other unsupported fields of a kubeconfig are refused by name', async (t) => {
  const { run, cwd } = setup(t)
  for (const [cluster, user, error] of [
    [{}, { exec: { command: 'touch', args: [join(cwd, 'ran')] } }, /exec plugin touch/],
    [{}, { 'auth-provider': { name: 'oidc' } }, /auth-provider plugin oidc/],
    [{}, { as: 'viewer' }, /user u: as is not supported/],
    [{ 'insecure-skip-tls-verify': true }, {}, /insecure-skip-tls-verify is not supported/],
    [{ 'certificate-authority-data': 'DATA+OMITTED' }, {}, /not PEM in Base64/],
  ] as const)
    t.regex(await run('connect prod --kubeconfig -', kubeconfig(cluster, user)), error)
  t.false(existsSync(join(cwd, 'ran')))
  t.regex(await run('connect prod --kubeconfig - --context x', kubeconfig({}, {})), /no context x \(contexts: prod\)/)
})

test('connect stores embedded and file credentials, renews them, and leaves nothing after a failure', async (t) => {
  const ca = await makeCertificate('ca', { ca: true })
  const client = await makeCertificate('haechi', { issuer: ca })
  const cluster = { 'certificate-authority-data': btoa(ca.pem) }
  const user = { 'client-certificate-data': btoa(client.pem), 'client-key': 'key.pem' }
  const files = {
    'kube/config': kubeconfig(cluster, user),
    'kube/key.pem': client.keyPem,
    'key.pem': ca.keyPem,
    token: 'abc\n',
    'ca.key': ca.keyPem,
  }
  const { run, cwd } = setup(t, files, { KUBECONFIG: 'missing:kube/config' })
  const node = await TestNode.create(cwd)
  const api = await createApi(
    node,
    { host: '127.0.0.1', port: 0, socketPath: join(cwd, 'api.sock'), consoleDirectory: cwd },
    () => undefined,
  )
  t.teardown(() => api.close())
  t.regex(await run('connect prod --kubeconfig -', files['kube/config']), /key.*certificate.*exit 1$/s)
  t.regex(await run('connect prod --dry-run'), /would be saved/)
  t.is(node.state().certificates.length, 0)
  t.regex(await run('connect prod --address-pool 192.0.2.16/28'), /is saved.*exit 0$/s)
  t.is(node.state().certificates.length, 2)
  t.regex(
    await run('connect prod --kubeconfig -', kubeconfig({ server: 'https://127.0.0.1:2' }, {})),
    /--replace.*exit 3$/s,
  )
  t.regex(await run('connect prod --kubeconfig -', kubeconfig(cluster, { tokenFile: 'token' })), /exit 0$/)
  const [connection] = node.state().document.discovery!.kubernetes
  t.like(connection, { certificate: undefined, controller: { addressPool: ['192.0.2.16/28'] } })
  t.regex(connection!.token!, /^sealed:/)
  for (const line of ['prod', 'new --address-pool 192.0.2.40', 'new', 'plain --address-pool 192.0.2.41 --profile none'])
    t.regex(await run(`connect ${line}`), /profile is.*exit 0$/s)
  t.deepEqual(
    node.state().document.discovery!.kubernetes.map(({ controller }) => controller!.profile),
    ['ingress-nginx', 'ingress-nginx', undefined],
  )
  t.regex(await run('objects shop --state refused --json'), /"total": 0.*exit 0$/s)
})
