import test from 'ava'
import { sayInKorean } from './said-ko/index.ts'
import { Translator } from './said-ko/translator.ts'

test('what nodes say is told in Korean, with names, numbers and fields as they are', (t) => {
  for (const [english, korean] of [
    ['connection refused', '연결 거부됨'],
    ['200 in 3 ms', '200, 3ms'],
    ['means nothing without `pools`', '`pools` 없이는 의미가 없습니다.'],
    ['there is no pool named "wbe"; did you mean "web"?', '이름이 "wbe"인 풀이 없습니다. 혹시 "web"입니까?'],
    ['expected a whole number from 1 to 65535, found "http"', '1~65535 사이의 정수를 입력하십시오. 현재 값: "http"'],
    [
      'Nothing was changed: /pools/0/members/1/address 10.0.0.1 port 80 is member a of this pool already; to give it a larger share, raise its weight (and 2 more).',
      '/pools/0/members/1/address: 10.0.0.1 포트 80은 이미 이 풀의 멤버 a입니다. 더 많이 보내려면 가중치를 높이십시오 (외 2건). 변경된 내용은 없습니다.',
    ],
    [
      'listener web: 10.0.0.9:80, 81 and 3 more are in use by another program; catching up with the log',
      '리스너 web: 다른 프로그램이 10.0.0.9:80, 81 외 3개를 사용하고 있습니다. 로그를 따라잡는 중입니다.',
    ],
    [
      'haechi-1: 10.0.0.9:80 is in use by another program',
      'haechi-1: 다른 프로그램이 10.0.0.9:80을 사용하고 있습니다.',
    ],
    [
      'n2 went back to its old release: it was not fit after 10 min: the node does not answer',
      'n2가 이전 릴리스로 돌아갔습니다: 10분 안에 정상 상태가 되지 않음: 노드가 응답하지 않음',
    ],
    ['pool web: member b added', '풀 web: 멤버 b 추가'],
  ] as const)
    t.is(sayInKorean(english), korean)
})

test('what is not known stays as it is: names, addresses, and what others say', (t) => {
  for (const text of [
    'CN=shop.example.com',
    'shop-1',
    'HTTP 204 No Content',
    '550 5.1.1 no such mailbox; try another one.',
    '“pool web added, as agreed”',
    '',
  ])
    t.is(sayInKorean(text), text)
  t.is(
    sayInKorean('haechi-2: pool: connection refused'),
    'haechi-2: pool: 연결 거부됨',
    'a node and a pool of any name',
  )
})

test('of several templates the one that says most is meant; a part is said anew, a value is not', (t) => {
  const translator = new Translator({
    '{name} is away': '{name} fort',
    'node {name} is away': 'Knoten {name} fort',
    'node {name} fails: <why>': '<why>: Knoten {name}',
    'the disk is full': 'Platte voll.',
    away: 'weg',
  })
  t.is(translator.say('Node away is away.'), 'Knoten away fort.')
  t.is(translator.say('n1 is away, the disk is full'), 'n1 fort, Platte voll.')
  t.is(translator.say('node n1 fails: the disk is full'), 'Platte voll: Knoten n1')
  t.is(translator.say('the disk is full; nobody knows; "a; b" is away'), 'Platte voll. nobody knows; "a; b" fort')
  const unknown: string[] = []
  translator.say('node n1 fails: nobody knows', (part) => unknown.push(part))
  t.deepEqual(unknown.sort(), ['n1', 'nobody knows'])
})
