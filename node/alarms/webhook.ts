/** Alarms to an HTTP endpoint: one POST with JSON, signed when there is a secret. */
import { createHmac } from 'node:crypto'
import { request as requestHttp } from 'node:http'
import { request as requestHttps } from 'node:https'
import { checkLiteral, ruledLookup } from '../certificates/responder-address.ts'
import { type Answer, type Deliver, failed, inShort, type Sender } from './connection.ts'
import { inOneLine, type Notice } from './notices.ts'

/** Of the answer, characters; no more of it is shown. */
const maxAnswer = 1000

const instant = (epochMs: number | null): string | null => (epochMs === null ? null : new Date(epochMs).toISOString())

/** `text` is what chat services show. */
export function bodyOf(notices: readonly Notice[], { clusterId, nodeId, nowEpochMs }: Sender): string {
  return JSON.stringify({
    cluster: clusterId,
    node: nodeId,
    at: instant(nowEpochMs),
    text: notices
      .map(
        (notice) =>
          `[${notice.status === 'raised' ? notice.severity : 'over'}] ${notice.title}${notice.next === '' ? '' : `. ${notice.next}`}`,
      )
      .join('\n'),
    alarms: notices.map((notice) => ({
      status: notice.status,
      // The same for as long as it lasts, whichever node tells it: receivers can tell a repetition by it.
      id: `${clusterId}/${notice.key}`,
      condition: notice.condition,
      object: notice.object,
      severity: notice.severity,
      summary: inOneLine(notice),
      next: notice.next,
      since: instant(notice.sinceEpochMs),
      cleared: instant(notice.clearedEpochMs),
    })),
  })
}

/** Value of `X-Haechi-Signature`: with the time in it, so that a recorded request is worth nothing later. */
export function signatureOf(body: string, secret: string, nowEpochMs: number): string {
  const seconds = Math.floor(nowEpochMs / 1000)
  return `t=${seconds},v1=${createHmac('sha256', secret).update(`${seconds}.${body}`).digest('hex')}`
}

export function webhook(url: string, secret: string | undefined): Deliver {
  return (notices, sender, { allowed, authorities, timeoutMs }) =>
    new Promise<Answer>((resolve) => {
      try {
        const to = new URL(url)
        checkLiteral(to, allowed)
        const body = bodyOf(notices, sender)
        const outgoing = (to.protocol === 'https:' ? requestHttps : requestHttp)(to, {
          method: 'POST',
          agent: false,
          lookup: ruledLookup(allowed),
          ...(authorities === undefined ? {} : { ca: authorities }),
          headers: {
            'content-type': 'application/json',
            'content-length': Buffer.byteLength(body),
            'user-agent': 'haechi',
            ...(secret === undefined ? {} : { 'x-haechi-signature': signatureOf(body, secret, sender.nowEpochMs) }),
          },
        })
        /** Once the status has been said. */
        let done: (() => void) | undefined
        const timer = setTimeout(
          () => (done === undefined ? outgoing.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)) : done()),
          timeoutMs,
        )
        const end = (answer: Answer): void => {
          clearTimeout(timer)
          resolve(answer)
          outgoing.destroy()
        }
        outgoing.on('error', (error) => end(failed(error)))
        outgoing.on('response', (incoming) => {
          const { statusCode = 0, statusMessage = '' } = incoming
          let said = ''
          done = () =>
            end({
              ok: statusCode >= 200 && statusCode < 300,
              text: inShort(`HTTP ${statusCode} ${statusMessage} ${said}`),
            })
          incoming.setEncoding('utf8')
          incoming.on('data', (text: string) => {
            said += text.slice(0, maxAnswer - said.length)
            if (said.length >= maxAnswer) done?.()
          })
          // What came of the body does not matter: the status has been said.
          incoming.on('error', done)
          incoming.on('close', done)
        })
        outgoing.end(body)
      } catch (error) {
        resolve(failed(error))
      }
    })
}
