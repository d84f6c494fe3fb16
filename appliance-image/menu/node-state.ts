/**
 * The local node's state, from one snapshot of its event stream. It leaves out values that change constantly, so it
 * stays small however large the configuration is.
 */
import type { Membership } from '../../consensus/core/types.ts'
import type { EventData } from '../../node/api/contract/types.ts'
import { type ApiAnswer, ConnectionFailed, request, type Target } from '../../node/cli/core/client.ts'
import { send } from '../../node/base/http-client/send.ts'
import type { Alarm, Member, Quorum, Vip } from './facts.ts'

export interface Told {
  readonly members: readonly Member[]
  readonly vips: readonly Vip[]
  readonly alarms: readonly Alarm[]
}

const timeoutMs = 5000
const ranks = { critical: 0, warning: 1, info: 2 } as const

/** Rejects with an `Error` if the node does not respond with an event stream. */
export async function askNode(socketPath: string): Promise<Told> {
  const { status, body } = await send(new URL('http://localhost/api/v1/events?types=node,vip,alarm'), {
    socketPath,
    allowed: 'any',
    timeoutMs,
    timeoutError: () => new Error('the request timed out'),
  })
  let text = ''
  for await (const piece of body.setEncoding('utf8')) {
    text += piece
    if (status === 200 && text.includes('event: ready\n')) return toldBy(text)
  }
  throw new Error(`it answered with ${status}`)
}

/** The quorum's state where it affects the menu: with two members, or without a leader. */
export async function askQuorum(socketPath: string, { members }: Told): Promise<{ readonly quorum?: Quorum }> {
  if (members.length !== 2 && members.some(({ leader }) => leader)) return {}
  const { status, body } = await request({ socketPath }, { method: 'GET', path: '/api/v1/quorum', timeoutMs })
  return status === 200 ? { quorum: body as Quorum } : {}
}

/** Parses the text of server-sent events. */
export function toldBy(text: string): Told {
  const of = <Type extends keyof EventData>(type: Type): EventData[Type][] =>
    [...text.matchAll(new RegExp(`^event: ${type}\\n(?:id: .*\\n)?data: (.*)$`, 'gm'))].map(
      (match) => JSON.parse(match[1]!) as EventData[Type],
    )
  // Hide silenced and acknowledged alarms.
  const alarms = of('alarm').filter(({ silenced, acknowledged }) => !silenced && !acknowledged)
  return {
    members: of('node'),
    vips: of('vip'),
    alarms: alarms.sort((a, b) => ranks[a.severity] - ranks[b.severity] || a.sinceEpochMs - b.sinceEpochMs),
  }
}

/** Whether a user still has the generated password. Rejects if the node does not respond. */
export async function mustChangePassword(socketPath: string, user: string): Promise<boolean> {
  const { status, body } = await request({ socketPath }, { method: 'GET', path: '/api/v1/users', timeoutMs })
  if (status !== 200 || !Array.isArray(body)) throw new Error(`the node responded with ${status}`)
  return (body as { name: string; mustChangePassword: boolean }[]).some(
    ({ name, mustChangePassword: must }) => name === user && must,
  )
}

/** The APIs of the cluster's nodes, for a witness, which has none. `ca`: the issuer of their certificates, PEM. */
export function apisOf({ voters, learners }: Membership, ca: string): Target[] {
  return [...voters, ...learners]
    .filter(({ role }) => role === 'node')
    .map(({ apiAddress }) => {
      // Nodes serve plain HTTP only on loopback.
      const isPlain = /^(?:127\.|localhost:|\[::1\])/.test(apiAddress)
      return { url: `${isPlain ? 'http' : 'https'}://${apiAddress}`, ca }
    })
}

/**
 * Checks an administrator's login at the first API that responds, then logs out. Says why if it is refused.
 * `isUnchecked`: no API responds, or it has not loaded the users.
 */
export async function checkAdministrator(
  apis: readonly Target[],
  user: string,
  password: string,
  code: string,
): Promise<'yes' | { readonly why: string; readonly isUnchecked?: boolean }> {
  const body = { name: user, password, ...(code === '' ? {} : { code }) }
  let why = 'This machine belongs to no cluster yet, so signing in is not possible. Correct its seed and restart it.'
  for (const api of apis) {
    let answer: ApiAnswer
    try {
      answer = await request(api, { method: 'POST', path: '/api/v1/session', body, timeoutMs: 15_000 })
    } catch (error) {
      if (!(error instanceof ConnectionFailed)) throw error
      why = `No node of the cluster responds, so signing in is not possible (${error.message}).`
      continue
    }
    if (answer.status !== 200)
      return {
        why: (answer.body as { detail?: string } | undefined)?.detail ?? `The node responded with ${answer.status}.`,
        isUnchecked: (answer.body as { code?: string } | undefined)?.code === 'not-ready',
      }
    const { user: who, token = '' } = answer.body as { user: { role: string }; token?: string }
    await signOut(api, token).catch(() => undefined)
    return who.role === 'administrator' ? 'yes' : { why: `${user} is no administrator.` }
  }
  return { why, isUnchecked: true }
}

async function signOut(api: Target, token: string): Promise<void> {
  if ('url' in api)
    return void (await request({ ...api, token }, { method: 'DELETE', path: '/api/v1/session', timeoutMs }))
  // On the Unix socket the node ignores the token and sees the machine's owner, so name the session by its id.
  const { jti } = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString() || '{}') as { jti?: string }
  if (jti !== undefined) await request(api, { method: 'DELETE', path: `/api/v1/sign-ins/${jti}`, timeoutMs })
}
