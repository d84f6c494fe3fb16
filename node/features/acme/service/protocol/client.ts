/** The steps of `AcmeClient`: each is one request, or a few that are safe to repeat. */
import { parseJson } from '../../../../base/json/parse.ts'
import { acmeProtocolMessages } from '../../messages/protocol-en.ts'
import { causeOf } from '../../../../../messages/message.ts'
import { register } from './account.ts'
import { readChain } from './chain.ts'
import { failure } from './failures.ts'
import type { HttpResponse } from './http.ts'
import { readAuthorization, readChallenge, readOrder, readRenewalWindow, urlOf } from './resources.ts'
import { Transport } from './transport.ts'
import type { Account, AcmeClient, ClientSettings, Failure, Order, RenewalWindow, Result } from './types.ts'
import { waitingDisk } from '../../../../base/disk/disk.ts'

const importRequest = waitingDisk.lazy(() => import('../../../../base/x509/request.ts'))

/** How long to wait before asking for renewal information again (RFC 9773 §4.3). */
const renewalPollMs = { min: 60_000, usual: 6 * 3_600_000, max: 24 * 3_600_000 }

export function createAcmeClient(settings: ClientSettings): AcmeClient {
  const transport = new Transport(settings)
  return {
    directory: () => transport.directory(),
    register: withKey((registration) => register(transport, registration)),
    newOrder: withKey((account, hosts, replaces, profile) => newOrder(transport, account, hosts, replaces, profile)),
    order: withKey(async (account, url) => read(await transport.post(account, url), (body) => readOrder(body, url))),
    authorization: withKey(async (account, url) =>
      read(await transport.post(account, url), (body) => readAuthorization(body, url)),
    ),
    respond: withKey(async (account, url) => read(await transport.post(account, url, {}), readChallenge)),
    finalize: withKey(async (account, { url, finalizeUrl }, hosts, keyPem) => {
      const { certificateRequest } = await importRequest()
      const csr = (await certificateRequest(hosts, keyPem)).toString('base64url')
      return read(await transport.post(account, finalizeUrl, { csr }), (body) => readOrder(body, url))
    }),
    downloadChain: withKey(async (account, url, hosts, keyPem) => {
      const response = await transport.post(account, url, undefined, 'application/pem-certificate-chain')
      return response.ok ? readChain(response.value.body, hosts, keyPem) : response
    }),
    renewalInfo: (certificateId) => renewalInfo(transport, certificateId),
  }
}

/** The crypto libraries throw when a key is damaged or of an unsupported type. */
function withKey<Inputs extends unknown[], T>(
  step: (...inputs: Inputs) => Promise<Result<T>>,
): (...inputs: Inputs) => Promise<Result<T>> {
  return (...inputs) =>
    step(...inputs).catch((error: unknown) =>
      failure('rejected', acmeProtocolMessages.unusableKey({ cause: causeOf(error) })),
    )
}

/** Reads the JSON of a response and keeps its `Retry-After`. */
function read<T>(
  response: Result<HttpResponse>,
  reader: (body: unknown, response: HttpResponse) => Result<T>,
): Result<T> {
  return response.ok ? keepRetryTime(reader(parseJson(response.value.body), response.value), response) : response
}

function keepRetryTime<T>(result: Result<T>, { retryAtEpochMs }: Result<unknown>): Result<T> {
  return retryAtEpochMs === undefined ? result : { ...result, retryAtEpochMs }
}

async function newOrder(
  transport: Transport,
  account: Account,
  hosts: readonly string[],
  replaces: string | undefined,
  profile: string | undefined,
): Promise<Result<Order>> {
  const directory = await transport.directory()
  if (!directory.ok) return directory
  const { profiles: names } = directory.value
  // A CA without profiles would ignore the field.
  if (profile !== undefined && !names?.includes(profile))
    return failure(
      'rejected',
      names === undefined ? acmeProtocolMessages.noProfiles() : acmeProtocolMessages.unknownProfile({ profile, names }),
    )
  const identifiers = hosts.map((value) => ({ type: 'dns', value }))
  const place = async (payload: object): Promise<Result<Order>> =>
    read(await transport.post(account, directory.value.newOrder, payload), (body, { headers }) =>
      readOrder(body, urlOf(headers.location)),
    )
  if (replaces !== undefined && directory.value.renewalInfo !== undefined) {
    const order = await place({ identifiers, profile, replaces })
    // The CA refuses `replaces` after an abandoned order (`alreadyReplaced`) or a change of account or hosts.
    if (order.ok || (order.kind !== 'rejected' && order.kind !== 'notFound')) return order
  }
  return place({ identifiers, profile })
}

/** RFC 9773 §4.3.3 counts an invalid object, a failed DNS lookup and a refused connection as long-term errors. */
function asRenewalFailure(failed: Failure): Failure {
  const isLongTerm = failed.kind === 'temporary' && failed.status === undefined && failed.isCutOff !== true
  return isLongTerm ? { ...failed, kind: 'rejected' } : failed
}

async function renewalInfo(transport: Transport, certificateId: string): Promise<Result<RenewalWindow | undefined>> {
  const directory = await transport.directory()
  if (!directory.ok) return asRenewalFailure(directory)
  const base = directory.value.renewalInfo?.replace(/\/$/, '')
  const result: Result<RenewalWindow | undefined> =
    base === undefined
      ? { ok: true, value: undefined }
      : read(await transport.get(`${base}/${encodeURIComponent(certificateId)}`), readRenewalWindow)
  if (!result.ok) return asRenewalFailure(result)
  const now = Date.now()
  const { retryAtEpochMs = now + renewalPollMs.usual } = result
  return {
    ...result,
    retryAtEpochMs: Math.min(Math.max(retryAtEpochMs, now + renewalPollMs.min), now + renewalPollMs.max),
  }
}
