/** What the `Server` header of a member's response says about the requests that it can take. */
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'

const serverName = ascii('server')

export const serverOf = (response: Head): string => response.firstValue(serverName) ?? ''

/**
 * A gunicorn worker that stops leaves its idle connections open and unread until it exits, and then resets them.
 * That looks the same as a crash after reading a request.
 */
export const abandonsIdleConnections = (server: string): boolean => server.startsWith('gunicorn')
