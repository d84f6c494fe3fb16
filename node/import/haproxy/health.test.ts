/** The lines of HAProxy that decide which server gets traffic: they are translated, or lock their scope. */
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { explainRoute } from '../../traffic/proxy/control/explain.ts'
import { testPoolHealth } from '../../traffic/proxy/route/pool-health.ts'
import { importHaproxy } from './haproxy.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

function imported(lines: string, first = '', second = first) {
  const draft = importHaproxy(`defaults\n mode http\nlisten l\n bind :8080\n${lines}
    server a 192.0.2.1:80 ${first}\n server b 192.0.2.2:80 ${second}
    backend Role\n server R_1 192.0.2.3:80 check\n server R_2 192.0.2.4:80 check`)
  const result = validateDocument(draft.document())
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  const { document } = result
  /** The pool or status for each number of `Role` servers that are up. */
  const outcomes = (target = '/') =>
    [0, 1, 2]
      .map((count) => {
        const up = ['r-1', 'r-2'].slice(0, count).map((name) => ({ name, health: 'up' }))
        const request = { method: 'GET', target, host: 'a', headers: [], source: '192.0.2.9' }
        const view = explainRoute(revisionOf(document), document.listeners[0]!, {
          ...request,
          poolHealth: (rules) => testPoolHealth(rules, () => up),
        })
        return view.pools[0]?.pool ?? view.status
      })
      .join(' ')
  return { pool: document.pools[0]!, outcomes, isLocked: draft.notes.some(({ blocks }) => blocks) }
}

test('a stick rule with one key for all clients becomes single-active', (t) => {
  for (const rule of ['stick on dst', 'stick on int(1)', 'stick match dst_port\nstick store-request dst_port'])
    t.like(imported(`balance source\n${rule}`, 'check backup slowstart 5s'), {
      isLocked: false,
      pool: { balance: 'single-active' },
    })
})

test('nbsrv and srv_is_up follow the health of the pool', (t) => {
  for (const [condition, expected] of Object.entries({
    'if { nbsrv(Role) lt 1 }': 'role l l',
    'if { nbsrv(Role) eq 1 }': 'l role l',
    'if !{ nbsrv(Role) eq 1 }': 'role l role',
    'unless { nbsrv(Role) ge 2 }': 'role role l',
    'if { srv_is_up(Role/R_2) }': 'l l role',
    'if { srv_is_up(Role/R_1) } !{ srv_is_up(Role/R_2) }': 'l role l',
  }))
    for (const mode of ['', 'mode tcp'])
      t.is(
        imported(`use_backend Role ${condition}`, '', mode && `\n${mode}\ndefaults\n${mode}`).outcomes(),
        expected,
        `${condition} ${mode}`,
      )
  t.is(imported('use_backend Role if { srv_is_up(Role/absent) }').outcomes(), '403 403 403')
})

test('monitor fail applies only to the monitor URI', (t) => {
  const { outcomes } = imported('monitor-uri /up\nmonitor fail if { nbsrv(Role) lt 2 }')
  t.deepEqual([outcomes('/up'), outcomes()], ['503 503 200', 'l l l'])
})

test('track and agent-check are translated', (t) => {
  t.like(imported('', 'track Role/R_2', 'track Role/R_1').pool, {
    trackPool: 'role',
    members: [{ trackMember: 'r-2' }, { trackMember: 'r-1' }],
  })
  const { pool } = imported('', 'agent-check agent-port 3333 agent-inter 5s agent-send "hi\\n"')
  t.deepEqual(pool.agentCheck, { port: 3333, interval: '5s', send: 'hi\\x0a' })
})

test('an untranslated choice of the server disables the members', (t) => {
  for (const [lines, first, second] of [
    ['stick on dst if TRUE'],
    ['stick on dst table Role'],
    ['stick on path'],
    ['stick on dst', 'non-stick'],
    ['', 'track Role/R_1', ''],
    ['', 'agent-check agent-port 1', 'agent-check agent-port 2'],
    ['', 'backup', 'on-marked-up shutdown-backup-sessions'],
  ])
    t.like(
      imported(lines!, first, second),
      { isLocked: true, pool: { members: [{ state: 'disabled' }] } },
      `${lines} ${first}`,
    )
})

test('bug: a backup server keeps its sticky clients only where it does in HAProxy', (t) => {
  const table = 'stick-table type ip size 1k\n stick on src'
  const roles = (lines: string, ...backups: string[]): string => {
    const servers = backups.map((options, at) => `server s${at} 192.0.2.1${at}:80 backup ${options}`)
    const { members } = imported([lines, ...servers].join('\n')).pool
    return members
      .slice(0, -2)
      .map(({ backup, priority = 0 }) => `${backup ? 'backup' : 'group'} ${priority}`)
      .join()
  }
  t.is(roles('cookie S insert', ''), 'backup 0')
  t.is(roles('cookie S insert', 'cookie s'), 'group 1')
  t.is(roles('cookie S insert dynamic', ''), 'group 1')
  t.is(roles(table, 'non-stick'), 'backup 0')
  t.is(roles(table, ''), 'group 1')
  t.is(roles('cookie S insert', 'cookie s', '', ''), 'group 1,backup 2,backup 3')
  t.is(roles('cookie S insert\n option allbackups', 'cookie s', 'cookie t', ''), 'group 1,group 1,backup 0')
  t.is(roles('', ''), 'backup 0')
})
