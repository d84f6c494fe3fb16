/** One place that talks HTTP to this node: base path, CSRF header, problem documents, time limit. */
import type { ApiProblem, Effect } from '../../../node/api/contract/types.ts'
import { withConsent } from './consent.ts'

const base = '/api/v1'
/** Response timeout. It is long because a change may have to wait for an election. */
const patienceMs = 15_000
/** For a request that checks a password: four RADIUS servers can each wait two minutes for a push approval. */
export const signInTimeoutMs = 500_000

/** A failed request. `unreachable` means no response, so a change may or may not have been applied. */
export class ApiFailure extends Error {
  /** HTTP status; 0 if there was no response. */
  readonly status: number
  /** Stable code of the problem document, or `unreachable`, or `http-<status>`. */
  readonly code: string
  readonly problem: ApiProblem | undefined
  /** From Retry-After; 0 without that header. */
  readonly retryAfterSeconds: number

  constructor(status: number, code: string, detail: string, problem?: ApiProblem, retryAfterSeconds = 0) {
    super(detail)
    this.name = 'ApiFailure'
    this.status = status
    this.code = code
    this.problem = problem
    this.retryAfterSeconds = retryAfterSeconds
  }
}

export interface CallOptions {
  readonly body?: unknown
  /** A body of YAML text, in place of `body`. */
  readonly yaml?: string
  /** A body of bytes, in place of `body`. */
  readonly file?: Blob
  /** Revision or version that the change was made against; sent as `If-Match`. */
  readonly ifMatch?: number | string
  /** The node refuses the request if the object exists; sent as `If-None-Match: *`. */
  readonly isNew?: boolean
  /** The revision that was read. Later changes to other objects are no conflict. */
  readonly baseRevision?: number | undefined
  /** Sent as `Haechi-Intent`. Without it, a document in the body counts as an edit of the one that was read. */
  readonly intent?: 'rollback' | 'revert'
  /** The effects that the user sees while confirming this write. Any other hard effect is asked about. */
  readonly shown?: readonly Effect[] | undefined
  readonly signal?: AbortSignal
  /** Timeout for the whole response. */
  readonly patienceMs?: number
}

let csrfToken = ''
let whenSignedOut: () => void = () => undefined

/** The token of the current session, sent with everything that is not a read. */
export function setCsrfToken(token: string): void {
  csrfToken = token
}

/** Called when a request other than a sign-in gets 401. */
export function onSignedOut(listener: () => void): void {
  whenSignedOut = listener
}

/** Returns the raw response, for bodies that are not JSON. Throws ApiFailure. */
export async function send(method: string, path: string, accept: string, options: CallOptions): Promise<Response> {
  const headers: Record<string, string> = { accept }
  if (method !== 'GET' && csrfToken !== '') headers['x-csrf-token'] = csrfToken
  if (options.ifMatch !== undefined) headers['if-match'] = `"${options.ifMatch}"`
  if (options.isNew === true) headers['if-none-match'] = '*'
  if (options.baseRevision !== undefined) headers['haechi-base-revision'] = String(options.baseRevision)
  if (method !== 'GET') headers['haechi-intent'] = options.intent ?? 'edit'
  if (options.body !== undefined) headers['content-type'] = 'application/json'
  if (options.yaml !== undefined) headers['content-type'] = 'application/yaml'
  if (options.file !== undefined) headers['content-type'] = 'application/octet-stream'
  const limit = AbortSignal.timeout(options.patienceMs ?? patienceMs)
  let response: Response
  try {
    response = await fetch(base + path, {
      method,
      headers,
      credentials: 'same-origin',
      cache: 'no-store',
      ...(options.body === undefined ? {} : { body: JSON.stringify(options.body) }),
      ...(options.yaml === undefined ? {} : { body: options.yaml }),
      ...(options.file === undefined ? {} : { body: options.file }),
      signal: options.signal === undefined ? limit : AbortSignal.any([limit, options.signal]),
    })
  } catch (error) {
    if (options.signal?.aborted === true) throw error
    throw new ApiFailure(0, 'unreachable', error instanceof Error ? error.message : String(error))
  }
  if (response.ok) return response
  const text = await response.text().catch(() => '')
  const problem = parseProblem(text)
  // A wrong password or code says nothing about the session.
  if (response.status === 401 && path !== '/session' && problem?.code.startsWith('wrong-') !== true) whenSignedOut()
  throw new ApiFailure(
    response.status,
    problem?.code ?? `http-${response.status}`,
    problem?.detail ?? problem?.title ?? response.statusText,
    problem,
    Number(response.headers.get('retry-after') ?? 0) || 0,
  )
}

/** Sends a file as it is, however long that takes; `progress` gets percent. Throws ApiFailure. */
export function sendFile<T>(
  path: string,
  file: File,
  progress: (percent: number) => void,
  isNew: boolean = false,
): Promise<T> {
  return new Promise((resolve, reject) => {
    // fetch does not report upload progress.
    const request = new XMLHttpRequest()
    request.open('PUT', base + path)
    request.setRequestHeader('accept', 'application/json')
    request.setRequestHeader('content-type', 'application/octet-stream')
    if (isNew) request.setRequestHeader('if-none-match', '*')
    if (csrfToken !== '') request.setRequestHeader('x-csrf-token', csrfToken)
    request.upload.addEventListener('progress', ({ loaded, total }) => progress((loaded / total) * 100))
    request.addEventListener('error', () => reject(new ApiFailure(0, 'unreachable', 'the connection broke off')))
    request.addEventListener('load', () => {
      if (request.status < 400) return resolve(JSON.parse(request.responseText) as T)
      const problem = parseProblem(request.responseText)
      if (request.status === 401) whenSignedOut()
      reject(
        new ApiFailure(
          request.status,
          problem?.code ?? `http-${request.status}`,
          problem?.detail ?? request.statusText,
          problem,
        ),
      )
    })
    request.send(file)
  })
}

function parseProblem(text: string): ApiProblem | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && 'status' in value ? (value as ApiProblem) : undefined
  } catch {
    return undefined
  }
}

/** Calls the API and returns the JSON body (`undefined` if empty). Throws ApiFailure. */
export async function call<T>(
  method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE',
  path: string,
  options: CallOptions = {},
): Promise<T> {
  const isChange = options.baseRevision !== undefined && !path.startsWith('/config/validate')
  const response = await withConsent(path, options.shown ?? (isChange ? [] : undefined), (accepting) =>
    send(method, accepting, 'application/json', options),
  )
  const text = await response.text()
  return (text === '' ? undefined : JSON.parse(text)) as T
}

const maxReadyAttempts = 30

/** Repeats a request while the node is catching up with the cluster and cannot check credentials. Throws ApiFailure. */
export async function whenReady<T>(request: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request()
    } catch (error) {
      if (!(error instanceof ApiFailure) || error.code !== 'not-ready' || attempt === maxReadyAttempts) throw error
      await new Promise((resolve) => setTimeout(resolve, error.retryAfterSeconds * 1000))
    }
  }
}

/** The configuration document as YAML, as the node writes it. Throws ApiFailure. */
export async function configurationAsYaml(signal?: AbortSignal): Promise<string> {
  const response = await send('GET', '/config', 'application/yaml', signal === undefined ? {} : { signal })
  return await response.text()
}
