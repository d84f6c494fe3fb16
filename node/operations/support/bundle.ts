/**
 * The support bundle: a tar.gz of diagnostics without secrets. Built while it is read, so that only one part is in
 * memory. A part that fails becomes an entry that says why, because bundles are made when something is broken.
 */
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import { createGzip } from 'node:zlib'
import { type Pack, pack } from 'tar-stream'
import type { AlarmsView } from '../alarms/schemas.ts'
import { describe } from '../../traffic/certificates/describe.ts'
import { readableJson } from '../../base/slices/json.ts'
import { yamlSteps } from '../../config/yaml/yaml.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import { withOpenedPasswords } from '../../traffic/certificates/passwords.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import { diffDocuments } from '../../config/change/diff.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import type { History } from '../../observe/history/history.ts'
import { tailOf } from '../../observe/node-log/recent-log.ts'
import type { ClusterOverview } from '../../observe/schemas.ts'
import type { Scrapes } from '../../observe/scrape/scrapes.ts'
import { withoutJson } from '../../state/audit-content.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { cleaner, piecesOf, withoutQueries, redactionSteps } from './cleaned.ts'
import { diskFacts, fenceFacts, kernelFacts, networkFacts, systemLog } from './machine.ts'
import { maskedLines } from '../../config/schema/credentials.ts'

/** What a support bundle reads from its node. */
export interface BundleSources {
  readonly selfId: string
  readonly version: string
  readonly directory: string
  readonly history: Pick<History, 'has' | 'read'>
  readonly logs: { readonly lines: readonly string[]; accessTail(): Promise<string> }
  state(): ClusterState
  heart(): HeartStatus | undefined
  overviewInSlices(history: boolean): Promise<ClusterOverview>
  alarms(): AlarmsView
  metrics(): Iterable<string>
  readonly scrapes: Scrapes
}

/** The most characters of a log or other list of lines. A longer one loses its beginning. */
const maxPartLength = 6 * 1024 * 1024
const revisionsShown = 50
/** How many revisions are searched for secrets, because old secrets may be in the logs. */
const revisionsSearched = 20
const auditEntries = 1000
const dayMs = 86_400_000

type Documents = ReadonlyMap<number, ConfigurationDocument>
type Part = readonly [name: string, make: () => string | Promise<string>]

/** @param failed called with the reason when a part is missing or the bundle is aborted */
export function supportBundle(context: BundleSources, failed: (reason: string) => void): Readable {
  const tar = pack()
  const gzip = createGzip()
  tar.on('error', (error) => gzip.destroy(error))
  gzip.on('error', () => undefined)
  // Stop building the bundle when its reader disconnects.
  gzip.once('close', () => tar.destroy())
  tar.pipe(gzip)
  void fill(tar, context, failed).catch((error: Error) => {
    if (!gzip.destroyed) failed(error.message)
    gzip.destroy(error)
  })
  return gzip
}

async function fill(tar: Pack, context: BundleSources, failed: (reason: string) => void): Promise<void> {
  const secrets = new Set<string>()
  const known = new Map<unknown, unknown>()
  const cleanDocument = (document: ConfigurationDocument): Promise<object> =>
    inSlices(redactionSteps(opened(context, document), (secret) => secrets.add(secret), known))
  const configuration = await cleanDocument(await turn(context.state().document))
  // Reading a revision is slow, and leaves megabytes of garbage. These share their unchanged parts.
  const documents = new Map<number, ConfigurationDocument>()
  for (const { revision } of context.state().revisions(undefined, revisionsSearched)) {
    const document = await inSlices(context.state().documentSteps(revision, documents.get(revision + 1)))
    if (document === undefined) continue
    documents.set(revision, document)
    await cleanDocument(await turn(document))
  }
  const { sessionKey } = context.state().secrets ?? {}
  if (sessionKey !== undefined) secrets.add(sessionKey)
  const clean = cleaner(secrets)
  const root = `haechi-support-${context.selfId}-${new Date().toISOString().slice(0, 16).replace(':', '')}`
  for (const [name, make] of partsOf(context, configuration, documents)) {
    if (tar.destroyed) return
    let text: string
    try {
      text = await make()
    } catch (error) {
      text = `This could not be read: ${(error as Error).message}\n`
      failed(`${name}: ${(error as Error).message}`)
    }
    const pieces: Buffer[] = []
    // A document cannot be read without its beginning, and the configuration's limits bound its size.
    for (const piece of piecesOf(/\.(json|yaml)$/.test(name) ? text : text.slice(-maxPartLength))) {
      pieces.push(Buffer.from(clean(piece)))
      await turn()
    }
    await add(tar, `${root}/${name}`, Buffer.concat(pieces))
  }
  tar.finalize()
}

/** Adds a file to the archive, and waits for backpressure to clear. */
function add(tar: Pack, name: string, data: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    const entry = tar.entry({ name, size: data.length, mode: 0o600 }, (error) =>
      error === null || error === undefined ? resolve() : reject(error),
    )
    entry.on('error', reject)
    entry.end(data)
  })
}

function partsOf(context: BundleSources, configuration: object, documents: Documents): readonly Part[] {
  const state = context.state()
  const json = (value: object): Promise<string> => inSlices(readableJson(value))
  const history = async (series: string): Promise<string> =>
    JSON.stringify(await context.history.read(series, dayMs, undefined, Date.now()))
  const log = join(context.directory, 'node.log')
  return [
    ['README.txt', () => readme(context)],
    ['cluster/status.json', async () => json(await context.overviewInSlices(true))],
    [
      'cluster/raft.json',
      () =>
        json({
          heart: context.heart(),
          state: {
            appliedIndex: state.appliedIndex,
            level: state.level,
            hash: state.hash(),
            sessions: state.sessionCount,
            sessionsHash: state.sessionsHash,
            membership: state.membership,
          },
        }),
    ],
    ['cluster/alarms.json', () => json(context.alarms())],
    ['cluster/configuration.yaml', () => inSlices(yamlSteps(configuration))],
    ['cluster/revisions.json', async () => json(await inSlices(revisionSteps(state, documents)))],
    [
      'cluster/certificates.json',
      async () =>
        json(
          await inSlices(
            mapSteps(state.certificates, (stored) => certificateOf(stored, state.replacedCertificate(stored.name))),
          ),
        ),
    ],
    [
      'cluster/users.json',
      () => json(state.users.map(({ name, role, mustChangePassword }) => ({ name, role, mustChangePassword }))),
    ],
    // Configuration changes are listed in revisions.json, without their values.
    [
      'cluster/audit.jsonl',
      () =>
        state
          .audit(undefined, auditEntries)
          .map(
            (entry) =>
              `${JSON.stringify({ ...entry, detail: entry.revision === null ? maskedLines(withoutJson(entry).detail) : '' })}\n`,
          )
          .join(''),
    ],
    ['node/metrics.txt', () => metricsTail(context)],
    ['node/history-cluster.json', () => history('cluster')],
    ['node/history-node.json', () => history('node')],
    // Include the rotated file, which may have the lines from before a crash.
    [
      'node/node.log',
      async () =>
        (await tailOf(`${log}.1`, maxPartLength / 2)) + (await tailOf(log, maxPartLength / 2)) ||
        context.logs.lines.map((line) => `${line}\n`).join(''),
    ],
    ['node/access.log', async () => withoutQueries(await context.logs.accessTail())],
    ['node/files.txt', () => diskFacts(context.directory)],
    ['machine/kernel.txt', kernelFacts],
    ['machine/network.txt', networkFacts],
    ['machine/nftables.txt', fenceFacts],
    ['machine/journal.txt', async () => withoutQueries(await systemLog('journal'))],
    ['machine/kernel-log.txt', () => systemLog('kernel')],
  ]
}

/** At least the last `maxPartLength` characters of the metrics page. */
async function metricsTail(context: BundleSources): Promise<string> {
  const page = context.scrapes.open(context.metrics())
  if (page === undefined) throw new Error('too many scrapes are running')
  let text = ''
  for await (const chunk of page.setEncoding('utf8')) {
    text += chunk as string
    if (text.length > 2 * maxPartLength) text = text.slice(-maxPartLength)
  }
  return text
}

function certificateOf(stored: StoredCertificate, replaced: StoredCertificate | undefined): object {
  const facts = {
    name: stored.name,
    kind: stored.kind,
    since: new Date(stored.atEpochMs).toISOString(),
    ...describe(stored),
  }
  return replaced === undefined ? facts : { ...facts, replaced: describe(replaced) }
}

/** The changed fields of each revision, without their values. @param known the documents that have been read */
function* revisionSteps(state: ClusterState, known: Documents): Steps<object[]> {
  const shown: object[] = []
  let before: ConfigurationDocument | undefined
  for (const { revision, author, atEpochMs, comment, rolledBackTo } of state.revisions(undefined, revisionsShown)) {
    const after = before ?? known.get(revision) ?? (yield* state.documentSteps(revision))
    before = known.get(revision - 1) ?? (yield* state.documentSteps(revision - 1, after))
    const changes = before && after ? diffDocuments(before, after, 200).map(({ kind, path }) => `${kind} ${path}`) : []
    shown.push({ revision, author, at: new Date(atEpochMs).toISOString(), comment, rolledBackTo, changes })
    yield
  }
  return shown
}

/** Decrypts the secrets, so that they are also found in comments and logs. */
function opened(context: BundleSources, document: ConfigurationDocument): ConfigurationDocument {
  const sealer = sealerOf(context.directory)
  return sealer === undefined ? document : withOpenedPasswords(document, sealer, () => undefined)
}

function readme({ selfId, version, state }: BundleSources): string {
  return `Haechi support bundle
made by node ${selfId}, version ${version}, ${new Date().toISOString()}
cluster ${state().clusterId}, revision ${state().revision}

cluster/  what all nodes agree on, and what each reachable node says of itself (status.json)
node/     log, access log, metrics and history of ${selfId} alone: make one on each node that is in question
machine/  kernel, journal, kernel log, network and Haechi's own nftables tables of ${selfId}

Left out: private keys, passwords, tokens, paths of webhook addresses, values of header fields that are set or looked for,
queries of logged requests, bodies of answers. What looks like a secret in a log is replaced by [removed].
Still in it: names, addresses of nodes, members and clients, host names, user names, and paths of requests.
`
}
