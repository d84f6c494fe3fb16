/** Whole screens, as they are seen at 80 columns and 24 rows. */
import test from 'ava'
import { applianceMessages } from '../../messages/en/appliance.ts'
import { textWidth } from '../../node/cli/core/terminal.ts'
import { plainText } from './canvas.ts'
import type { Settings } from '../settings/schema.ts'
import { consoleUrls, type Facts } from './facts.ts'
import { machine, nowEpochMs, troubled, upNode, well } from './facts.fixture.ts'
import { clockSet, ended, firstModel, type Language, looked, type Model, offered, pressed, type Task } from './menu.ts'
import { picture } from './screens.ts'

const size = { columns: 80, rows: 24 }
const start = (facts: Facts | undefined, language: Language = 'en', isSerial = true): Model =>
  looked(firstModel(language, isSerial, nowEpochMs), facts, nowEpochMs)
const press = (model: Model, ...keys: string[]): Model => keys.reduce((now, key) => pressed(now, key).model, model)
const seen = (model: Model): string =>
  picture(model, size)
    .lines.map((line) => plainText(line).trimEnd())
    .join('\n')
/** Without the empty lines. */
const dense = (model: Model): string => seen(model).replaceAll(/\n\n+/g, '\n')
const card = { card: 'card1', dhcp: false, addresses: ['10.0.0.11/24'], gateway: '10.0.0.1', dns: [] }
const networkPage = (): Model => ended(press(start(well), '1', '1'), { kind: 'card', choice: card }).model

test('the home page of a healthy machine shows its state and the actions', (t) => {
  t.is(
    seen(start(well)),
    ` Haechi 0.1.0   node1                                      2026-03-01 09:30 UTC

State      in service, holds 1 VIP
Console    https://10.0.0.11:8443/
Addresses  Card 1  10.0.0.11/24
           Card 2  no link: check the cable
VIPs       10.0.0.100  main: here
           10.0.0.101  shop: node2
Cluster    node1 (leader)   node2   w1 (witness)

No problems.






--------------------------------------------------------------------------------
1 Network          5 Restart          9 Shell            v VLANs, bonds
2 Admin password   6 Power off        0 Show all         m Access
3 Updates          7 Factory reset    s Settings file    r Recovery
4 Support bundle   8 Korean           n Node address

Press a number. Enter refreshes the screen.`,
  )
})

test('the home page shows problems with advice, in both languages', (t) => {
  t.is(
    dense(start(troubled)),
    ` Haechi 0.1.0   node1                                      2026-03-01 09:30 UTC
State      in service, holds 1 VIP
Console    https://10.0.0.11:8443/
           sign in as admin with the one-time password k4t9-m2xw-7hqd-p3vn
Addresses  Card 1  10.0.0.11/24
           Card 2  no link: check the cable
VIPs       10.0.0.101  shop: NOBODY
           10.0.0.100  main: here
Cluster    node1 (leader)   node2 UNREACHABLE   w1 (witness)
Critical: No node holds VIP shop
  Clients cannot reach it. Check that a node is ready and that its interface is
  up.
Warning: Node node2 is unreachable
  Another node serves. Check its power, its network and the haechi service.
--------------------------------------------------------------------------------
1 Network          5 Restart          9 Shell            v VLANs, bonds
2 Admin password   6 Power off        0 Show all         m Access
3 Updates          7 Factory reset    s Settings file    r Recovery
4 Support bundle   8 Korean           n Node address
Press a number. Enter refreshes the screen.`,
  )
  t.is(
    dense(start(troubled, 'ko')),
    ` Haechi 0.1.0   node1                                      2026-03-01 09:30 UTC
상태      정상 동작, VIP 1개 보유
웹 콘솔   https://10.0.0.11:8443/
          admin(으)로 로그인, 일회용 비밀번호 k4t9-m2xw-7hqd-p3vn
주소      카드 1  10.0.0.11/24
          카드 2  링크 없음: 케이블을 확인하십시오
VIP       10.0.0.101  shop: 보유 노드 없음
          10.0.0.100  main: 이 노드
클러스터  node1 (리더)   node2 연결 안 됨   w1 (위트니스)
심각: VIP shop을(를) 보유한 노드가 없습니다
  정상 노드가 있는지, 인터페이스가 연결되어 있는지 확인하십시오.
경고: 노드 node2에 연결할 수 없습니다
  다른 노드가 처리합니다. 전원과 네트워크를 확인하십시오.
--------------------------------------------------------------------------------
1 네트워크          5 재시작            9 셸                v VLAN, 본드
2 관리자 비밀번호   6 전원 끄기         0 모두 보기         m 관리 접근
3 업데이트          7 공장 초기화       s 설정 파일         r 복구
4 지원 번들         8 English           n 노드 주소
번호를 누르십시오. Enter: 화면 다시 그리기`,
  )
})

test('the network form shows each error at its field, and focuses the first one', (t) => {
  const form = press(networkPage(), 'enter', 'clear', '1', 'enter', 'enter', 'enter', 'enter')
  t.is(
    dense(form),
    ` Haechi 0.1.0   node1                                      2026-03-01 09:30 UTC
Network: Card 1
The settings are tried for 60 seconds. Unless you keep them, the old ones are
restored.
  Address from  static
> Addresses     1
                1 is not an address with a prefix length, such as 10.0.0.11/24.
  Gateway       10.0.0.1
  DNS servers
  [ Try these settings ]
Enter: next   Tab, arrows: move   Ctrl+U: clear the field   Esc or Ctrl+C: back`,
  )
  t.deepEqual(picture(form, size).cursor, { row: 8, column: 17 }, 'the cursor is behind what was typed')
})

test('new addresses are on trial, and are reverted unless confirmed', (t) => {
  const { model, task } = pressed(
    press(networkPage(), 'enter', 'clear', ...'10.0.0.12/24', 'enter', 'enter', 'enter'),
    'enter',
  )
  t.deepEqual(task, { kind: 'network', choice: { ...card, addresses: ['10.0.0.12/24'] } })
  const trial = ended(model, { kind: 'trial', untilEpochMs: nowEpochMs + 60_000 }).model
  t.regex(
    seen(looked(trial, undefined, nowEpochMs + 20_000)),
    /Keep them\? Otherwise the old ones are restored in 40 s\./,
  )
  t.deepEqual(pressed(trial, 'y').task, { kind: 'keep-network' })
  t.deepEqual(pressed(trial, 'n').task, { kind: 'revert-network' })
  t.regex(seen(looked(trial, undefined, nowEpochMs + 60_000)), /The old settings were restored\./)
  // A trial that was left with Ctrl+C or started in the web console shows on the home page, and 1 opens it.
  const begun = start({ ...well, machine: { ...machine, trialUntilEpochMs: nowEpochMs + 30_000 } })
  t.regex(seen(begun), /on trial for 30 s more\. Press 1 to keep them/)
  t.is(press(begun, '1').page.kind, 'trial')
})

test('a clock jump does not end the trial countdown', (t) => {
  const trial = ended(start(well), { kind: 'trial', untilEpochMs: nowEpochMs + 60_000 }).model
  for (const byMs of [9 * 3_600_000, -9 * 3_600_000]) {
    t.regex(
      seen(looked(clockSet(trial, byMs), undefined, nowEpochMs + byMs + 20_000)),
      /the old ones are restored in 40 s\./,
    )
  }
})

test("with two networks, the console URL has the node's advertised address", (t) => {
  const cards = [
    { name: 'card1', mac: '', hasLink: true, addresses: ['192.0.2.5/24'] },
    { name: 'card2', mac: '', hasLink: true, addresses: ['10.0.0.11/24'] },
  ]
  t.deepEqual(consoleUrls({ ...well, cards }), ['https://10.0.0.11:8443/'])
  t.deepEqual(consoleUrls({ ...well, cards, nodeAddress: '' }), ['https://192.0.2.5:8443/', 'https://10.0.0.11:8443/'])
})

test('a refusal by the agent returns to the form with the entered values', (t) => {
  const sent = press(networkPage(), 'enter', 'enter', 'enter', 'enter', 'enter')
  t.regex(
    seen(ended(sent, { kind: 'failed', text: 'The disk is full.' }).model),
    /\[ Try these settings \]\n\nThe disk is full\./,
  )
})

test('factory reset needs the name of the machine', (t) => {
  const page = press(start(well), '7')
  t.is(pressed(press(page, ...'node2'), 'enter').task, undefined)
  t.is(pressed(press(page, 'y'), 'enter').task, undefined)
  t.deepEqual(pressed(press(page, ...'node1'), 'enter').task, { kind: 'factoryReset' })
  t.regex(seen(page), /type the name of this machine \(node1\)/)
  t.regex(
    seen(press(start({ ...well, node: { ...upNode, members: [upNode.members[0]!] } }), '7')),
    /configuration of the cluster is LOST/,
  )
})

test('the restart confirmation states the effect on clients', (t) => {
  const asked = (node: Partial<typeof upNode>): string =>
    dense(press(start({ ...well, node: { ...upNode, ...node } }), '5'))
      .split('\n')
      .slice(2, -2)
      .join(' ')
  const [node1, node2, w1] = upNode.members as [
    (typeof upNode.members)[0],
    (typeof upNode.members)[0],
    (typeof upNode.members)[0],
  ]
  t.is(asked({}), 'It holds 1 VIP: another node takes over first.')
  t.is(asked({ vips: [] }), 'It holds no VIP: clients are not affected.')
  t.is(
    asked({ members: [node1] }),
    'It holds 1 VIP and NO OTHER NODE can take over: clients are cut off until it is back.',
  )
  t.is(
    asked({ members: [node1, { ...node2, reachable: false }, w1] }),
    'Without this machine the cluster has NO MAJORITY: no VIP is held until it is back.',
  )
  t.regex(
    asked({ members: [node1, { ...node2, reachable: false }, { ...w1, reachable: false }] }),
    /^It serves WITHOUT A MAJORITY\. After a restart it holds no VIP until a majority is back/,
  )
  t.regex(asked({ members: [node1, node2] }), /NO MAJORITY/)
  t.regex(asked({ members: [node1, node2], quorum: { anchorsOnStop: true } }), /another node takes over first/)
  t.deepEqual(pressed(press(start(well), '5'), 'y').task, { kind: 'restart' })
  t.is(pressed(press(start(well), '5'), 'n').model.page.kind, 'home')
})

test('with menu.signIn, changes need a sign-in but viewing does not', (t) => {
  const locked = start({ ...well, machine: { ...machine, needsSignIn: true } })
  t.is(press(locked, '3').page.kind, 'updates')
  const asked = press(locked, '5')
  t.is(asked.page.kind, 'sign-in')
  const { model, task } = pressed(press(asked, 'enter', ...'secret', 'enter', 'enter'), 'enter')
  t.deepEqual(task, { kind: 'sign-in', user: 'admin', password: 'secret', code: '' } satisfies Task)
  t.regex(seen(press(asked, 'enter', ...'secret')), /> Password {2}\*{6}\n/)
  const refused = ended(model, { kind: 'failed', text: 'The user name or the password is wrong.' }).model
  t.regex(seen(refused), /> Password\n[\s\S]*The user name or the password is wrong\./)
  const within = ended(model, { kind: 'signed-in' }).model
  t.deepEqual(within.page, { kind: 'confirm', what: 'restart', typed: '' }, 'on with what was wanted')
  t.is(press(looked(press(within, 'n'), undefined, nowEpochMs + 9 * 60_000), '5').page.kind, 'confirm')
  t.is(
    press(looked(press(within, 'n'), undefined, nowEpochMs + 11 * 60_000), '5').page.kind,
    'sign-in',
    'whoever signed in has gone',
  )
})

test('an unconfigured machine can join by secret or token; a configured one cannot leave its cluster', (t) => {
  t.false(offered(start(well)).includes('join'))
  const fresh = start({ ...well, node: { ...upNode, members: [upNode.members[0]!], vips: [] } })
  const page = press(fresh, 'j')
  t.is(
    dense(press(page, 'enter', 'enter', ' ', 'enter', 'enter', 'enter')),
    ` Haechi 0.1.0   node1                                      2026-03-01 09:30 UTC
Join a cluster
This machine deletes its own empty cluster, with its users and passwords, and
joins another one. The home screen shows the progress.
> Secret or token
                   This field is required.
  Cluster node
                   This field is required.
  Joins as         witness
  Node name        node1
  [ Join a cluster ]
Enter: next   Tab, arrows: move   Ctrl+U: clear the field   Esc or Ctrl+C: back`,
  )
  const sent = (...keys: string[]): Task | undefined => pressed(press(page, ...keys, 'enter'), 'enter').task
  t.deepEqual(sent(...'5f1d', 'enter', ...'10.0.0.11', 'enter', 'enter'), {
    kind: 'join',
    join: { hostname: 'node1', role: 'node', address: '10.0.0.11', secret: '5f1d' },
  })
  t.deepEqual(sent(...'haechi1.abc', 'enter', 'enter', 'enter'), {
    kind: 'join',
    join: { hostname: 'node1', role: 'node', token: 'haechi1.abc' },
  })
})

test('a machine with a random name asks for a name when it creates or joins a cluster', (t) => {
  const id = 'haechi-0a1b2c'
  const alone = { ...upNode, members: [upNode.members[0]!], vips: [] }
  const fresh = start({ ...well, hostname: id, node: { ...alone, id } })
  t.regex(dense(fresh), /random name[^]*press c[^]*c Create a cluster/)
  t.regex(dense(press(fresh, 'c', 'enter', 'enter')), /Node name\s+This field is required/)
  t.regex(dense(press(fresh, 'c', ...'LB 1', 'enter', 'enter')), /lower-case letters/)
  t.deepEqual(pressed(press(fresh, 'c', ...'lb1', 'enter'), 'enter').task, { kind: 'create', hostname: 'lb1' })
  const unnamed = press(fresh, 'j', ...'haechi1.abc', 'enter', 'enter', 'enter', 'enter', 'enter')
  t.regex(dense(unnamed), /> Node name\s+This field is required/)
  t.like(pressed(press(unnamed, ...'lb2', 'enter'), 'enter').task, { join: { hostname: 'lb2' } })
  for (const node of [alone, { ...upNode, id }]) {
    t.false(offered(start({ ...well, node })).includes('create'))
    t.notRegex(dense(start({ ...well, node })), /random name/)
  }
})

test('a shell opens only where it is switched on, and can be switched off again', (t) => {
  t.deepEqual(pressed(press(start(well), '9'), 'y').task, { kind: 'allowShell' })
  const open = press(start({ ...well, machine: { ...machine, isShellEnabled: true } }), '9')
  t.deepEqual(pressed(open, 'y').task, { kind: 'shell' })
  t.deepEqual(pressed(open, 'x').task, { kind: 'forbidShell' })
})

test('a lost data partition is shown instead of its consequences', (t) => {
  t.regex(
    dense(
      start({
        ...well,
        node: { state: 'joining', why: '' },
        dataFault: 'the data partition is missing. Nothing is served.',
      }),
    ),
    /\nThis machine has started without its data: the data partition is missing\.\s+Nothing is served\.\n {2}Restart \(5\)/,
  )
})

test('a machine without its data partition does not offer to join a cluster', (t) => {
  const joining: Facts = { ...well, node: { state: 'joining', why: '' } }
  t.true(offered(start(joining)).includes('join'))
  t.false(offered(start({ ...joining, dataFault: 'no such device' })).includes('join'))
})

test('during setup, the menu shows what is pending, and mentions other nodes only when waiting for them', (t) => {
  const page = (why: string): string =>
    dense(start({ ...well, consolePort: null, nodeAddress: '', node: { state: 'joining', why } }))
  t.regex(
    page(''),
    /State {6}is being set up\nConsole {4}opens when the machine is set up\nAddresses[^]*\nPlease wait: creating the keys and the cluster\.\n---/,
  )
  t.regex(
    page('Waiting for the first node: 10.0.0.11 does not respond yet.'),
    /\nWaiting for the first node: 10\.0\.0\.11 does not respond yet\.\n {2}Setup continues/,
  )
})

test('a starting node is not shown as a problem', (t) => {
  const page = (isStarting: boolean): string =>
    dense(
      start({ ...well, node: { state: 'silent', id: 'node1', why: 'haechi.service: activating (start)', isStarting } }),
    )
  t.regex(page(true), /State {6}the node is starting\n[^]*\nPlease wait: the node is reading its log\.\n---/)
  t.regex(page(false), /State {6}the node does not respond\n[^]*\n {2}It restarts automatically/)
})

test('the changes of a corrected settings file are previewed in pages, and its network settings go on trial', (t) => {
  t.false(
    offered(start({ ...well, node: { state: 'joining', why: '' } })).includes('seed'),
    'with its next start the machine takes all of it',
  )
  const { model, task } = pressed(start(well), 's')
  t.deepEqual(task, { kind: 'read-seed' })
  const key = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'J7mDo8iQ'.repeat(5)} lee@example`
  const settings = { hostname: 'node1' } as Settings
  const seed = {
    from: 'haechi.yaml on /dev/sdb1',
    settings,
    notices: [],
    changes: [
      { field: 'time.servers', removed: ['10.0.0.1'], added: ['10.0.0.2', '10.0.0.3'] },
      { field: 'ssh.keys', removed: [key], added: [] },
    ],
  }
  const page = ended(model, { kind: 'seed', seed }).model
  t.is(
    dense(page),
    ` Haechi 0.1.0   node1                                      2026-03-01 09:30 UTC
Settings from a file
haechi.yaml on /dev/sdb1 would change this:
time.servers
  - 10.0.0.1
  + 10.0.0.2
  + 10.0.0.3
ssh.keys
  - ssh-ed25519 AAAAC3Nz...IJ7mDo8iQJ7mDo8iQJ7mDo8iQJ7mDo8iQJ7mDo8iQ lee@example
All other settings and the cluster are unchanged.
Apply it?
y: yes   n: no`,
  )
  t.deepEqual(pressed(page, 'y').task, { kind: 'settings', settings })
  t.is(press(page, 'n').page.kind, 'home')
  const many = {
    ...seed,
    changes: [
      ...seed.changes,
      { field: 'network.card 1.mtu', removed: ['1500'], added: ['9000'] },
      { field: 'network.dns', removed: [], added: ['10.0.0.4', '10.0.0.5', '10.0.0.6'] },
    ],
  }
  const first = ended(model, { kind: 'seed', seed: many }).model
  t.regex(
    dense(first),
    /Settings from a file \(1\/2\)\n[^]*network\.card 1\.mtu[^]*tried for 60 seconds[^]*Apply it\?\ny: yes {3}n: no {3}Enter: next page/,
  )
  t.regex(dense(press(first, 'enter')), /\(2\/2\)\n[^]*\+ 10\.0\.0\.6\n[^]*Apply it\?/)
  t.is(ended(pressed(page, 'y').model, { kind: 'trial', untilEpochMs: nowEpochMs + 60_000 }).model.page.kind, 'trial')
  t.regex(
    seen(
      ended(pressed(page, 'y').model, { kind: 'settings', problems: ['network: this machine does not have card 3'] })
        .model,
    ),
    /are active\.\n\nnetwork: this machine does not have card 3/,
  )
  t.regex(seen(ended(model, { kind: 'seed', seed: { ...seed, changes: [] } }).model), /changes nothing/)
})

test('unavailable actions are not offered', (t) => {
  t.deepEqual(offered(start(undefined)), ['language', 'details'])
  t.deepEqual(offered(start({ ...well, machine: null, machineFault: 'it is not running' }, 'en', false)), ['details'])
  t.false(
    offered(start({ ...well, node: { state: 'witness', id: 'w1', isRunning: true, why: '' } })).includes('password'),
  )
})

test('the home page of a large cluster fits every screen size and still shows the problems', (t) => {
  const vips = Array.from({ length: 40 }, (_, at) => ({
    name: `가게-${at}`,
    address: `10.0.0.${100 + at}`,
    holders: ['node1'],
    error: '',
  }))
  const cards = Array.from({ length: 12 }, (_, at) => ({
    name: `card${at + 1}`,
    mac: '',
    hasLink: true,
    addresses: [`10.0.${at}.11/24`],
  }))
  const full = { ...troubled, cards, node: { ...(troubled.node as typeof upNode), vips } }
  for (const language of ['en', 'ko'] as const) {
    const model = start(full, language)
    const pages = [
      model,
      press(model, '0'),
      press(model, '0', 'enter'),
      press(model, '1'),
      press(model, '7'),
      networkPage(),
    ]
    for (const { columns, rows } of [size, { columns: 40, rows: 12 }, { columns: 200, rows: 60 }]) {
      for (const page of pages) {
        const { lines } = picture(page, { columns, rows })
        t.is(lines.length, rows)
        for (const line of lines.slice(1))
          if (columns >= 80) t.true(textWidth(plainText(line)) <= columns, plainText(line))
      }
    }
  }
  t.regex(seen(start(full)), /and \d+ more \(0 shows all\)[\s\S]*Critical: No node holds VIP shop/)
  t.regex(seen(press(start(full), '0')), /Details \(1\/4\)/)
})

test('the updates page shows a refused release, and the whole reason for a failure', (t) => {
  const failure =
    '0.2.0: What is in the bundle is not what was signed: it is damaged, or somebody has changed it. This release goes on running.'
  const refusal =
    'The release 0.0.1 is older than 0.1.0, which runs here. Older releases may not understand the data of the cluster.'
  for (const language of ['en', 'ko'] as const) {
    const text = seen(
      press(
        start({ ...well, machine: { ...machine, update: { ...machine.update, failure, refusal } } }, language),
        '3',
      ),
    ).replaceAll(/\s+/g, ' ')
    t.true(text.includes(failure) && text.includes(refusal), text)
  }
})

test('skipped parts of the seed are on the first page, or counted there when they do not fit', (t) => {
  const one = { ...well, seedNotices: ['user-data: runcmd has no effect here'] }
  t.regex(dense(start(one)), /No problems\.\nParts of the seed were skipped:\n {2}user-data: runcmd has no effect/)
  t.regex(dense(start(one, 'ko')), /시드의 일부를 건너뛰었습니다:\n {2}user-data/)
  const many = start({ ...well, seedNotices: Array.from({ length: 9 }, (_, index) => `notice ${index}`) })
  t.regex(dense(many), /Parts of the seed were skipped: 9 notices \(0 shows all\)/)
  t.regex(dense(press(many, '0')), /notice 0\n {2}notice 1/)
})

test('serving alone is offered only without a leader, needs the typed name, and can be ended', (t) => {
  const members = well.node.state === 'up' ? well.node.members.map((member) => ({ ...member, leader: false })) : []
  const alone = (quorum: object) => start({ ...well, node: { ...well.node, members, quorum } as Facts['node'] })
  t.is(press(start(well), 'a').page.kind, 'home')
  const asked = press(alone({}), 'a')
  t.is(pressed(asked, 'y').task, undefined)
  t.is(pressed(asked, 'enter').task, undefined)
  const named = well.hostname.split('').reduce((model, key) => press(model, key), asked)
  t.deepEqual(pressed(named, 'enter').task, { kind: 'serveAlone' })
  const serving = alone({ serveAlone: { state: 'serving', reason: '' } })
  t.deepEqual(pressed(press(serving, 'e'), 'y').task, { kind: 'endAlone' })
})

test('the updates page rolls back after a confirmation, or says why it cannot', (t) => {
  const asked = press(start(well), '3', 'r')
  t.regex(seen(asked), /restarts with 0\.0\.9[^]*another node takes over first[^]*Roll back this machine\?/)
  t.deepEqual(pressed(asked, 'y').task, { kind: 'rollback' })
  const update = { ...machine.update, rollbackObstacle: applianceMessages.slotEmpty() }
  t.regex(seen(press(start({ ...well, machine: { ...machine, update } }, 'ko'), '3', 'r')), /슬롯이 비어/)
  t.regex(dense(press(start({ ...well, machine: { ...machine, update } }), '3', 'r')), /cannot roll back\nThe other/)
})

test('another signing key needs its whole fingerprint, and a sign-in where changes do', (t) => {
  const send = (text: string) => pressed(press(start(well), '3', 'k', ...text, 'enter'), 'enter')
  t.regex(seen(send('AB:CD').model), /has 64 hexadecimal digits/)
  t.deepEqual(send('AB:'.repeat(32)).task, { kind: 'signing-key', fingerprint: 'ab'.repeat(32) })
  const locked = start({ ...well, machine: { ...machine, needsSignIn: true } })
  for (const key of 'rk') t.is(press(locked, '3', key).page.kind, 'sign-in')
})

test('bug: an open updates page allows no key change or rollback without a sign-in when the agent stops responding', (t) => {
  const open = press(start({ ...well, machine: { ...machine, needsSignIn: true } }), '3')
  for (const key of 'rk') t.is(press({ ...open, facts: { ...well, machine: null } }, key).page.kind, 'home')
})

test('a recovery shows the loss and the nodes to power off, and needs the name of the machine', (t) => {
  t.deepEqual(pressed(start(well), 'r').task, { kind: 'read-recovery' })
  const next = { on: 'node1', argv: ['recover', '--from', 'w1'], confirm: ['--yes'], stop: ['node1', 'node2'] }
  const advice = {
    node: 'node1',
    situation: 'quorum-lost',
    summary: 'Why.',
    saved: 'Some.',
    lost: 'More.',
    next,
  } as const
  const report = (more: object, language?: Language): Model =>
    ended(start(well, language), { kind: 'recovery', advice: { ...advice, ...more } }).model
  t.regex(dense(report({})), /Why\.\nSaved: Some\.\nLost: More\./)
  const form = press(report({}), 'c')
  t.regex(dense(form), /POWERED OFF: node2\./)
  t.regex(dense(press(report({}, 'ko'), 'c')), /전원.*node2/)
  const send = (model: Model, name: string) => pressed(press(model, ...name, 'enter'), 'enter').task
  t.is(send(form, 'node2'), undefined)
  t.deepEqual(send(form, 'node1'), { kind: 'recover', command: 'recover --from w1', saved: 'Some.', keep: '' })
  t.regex(dense(press(report({ next: { ...next, on: 'node2' } }), 'c')), /Continue on node2/)

  const histories = ['node1', 'node2'].map((id) => ({
    members: [id],
    revisions: [{ revision: 7, atEpochMs: 0, author: 'kim' }],
  }))
  const fork = report({
    situation: 'forked',
    histories,
    next: { ...next, argv: ['recover', '--keep', 'node1'], stop: [] },
  })
  t.regex(dense(fork), /node2: #7 1970-01-01 00:00 kim/)
  t.like(send(press(fork, 'c', ' ', 'enter'), 'node1'), { keep: 'node2' })
})
