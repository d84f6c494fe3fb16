import test from 'ava'
import { importHaproxy } from './haproxy.ts'

test('a named cookie gets its own flags, and those for all cookies', (t) => {
  const { listeners } = importHaproxy(String.raw`listen web
    mode http
    bind :80
    http-response replace-header Set-Cookie '(^((?!(?i)httponly).)*$)' '\1; HttpOnly'
    http-response replace-header Set-Cookie '^(sid=.*)' '\1; Secure'
    http-response replace-header Set-Cookie '(.*)' '\1; SameSite=Lax'
    server a 192.0.2.1:80`)
  const cookieFlags = [{ name: 'sid', secure: true, httpOnly: true, sameSite: 'lax' }]
  t.like(listeners[0], {
    routes: [{ rewriteResponse: { cookieHttpOnly: true, cookieSecure: undefined, cookieFlags } }],
  })
})
