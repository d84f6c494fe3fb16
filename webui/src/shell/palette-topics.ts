/** The settings and tools that Ctrl+K finds inside pages. Features declare their own. */
import type { ExpandedDocument } from '../../../node/api/contract/types.ts'
import type { Topic } from '../features/feature.ts'
import { features } from '../features/installed.ts'
import { search, type Searchable } from './palette-search.ts'

const coreTopics: readonly Topic[] = [
  {
    label: ['Route tester', '요청 시험'],
    href: '/listeners/:http#route-test',
    terms: 'route-test try request match 라우트 테스트',
  },
  {
    label: ['Routes', '라우트'],
    href: '/listeners/:http#route-editor',
    terms: 'rewrite canary mirror 재작성 카나리 미러링',
  },
  { label: ['Ordered rules', '요청·응답 규칙'], href: '/listeners/:http#listener-rules', terms: 'http-request' },
  {
    label: ['Headers and error pages', '헤더와 오류 페이지'],
    href: '/listeners/:http#listener-requests',
    terms: 'redirect hsts 리다이렉트',
  },
  {
    label: ['HTTP/2 and HTTP/3', 'HTTP/2와 HTTP/3'],
    href: '/listeners/:http#listener-http2',
    terms: 'http2 http3 h2 h3 quic grpc',
  },
  {
    label: ['Listener encryption', '리스너 암호화'],
    href: '/listeners/:https#listener-tls',
    terms: 'tls mtls sni ciphers',
  },
  {
    label: ['Client address', '클라이언트 주소'],
    href: '/listeners/:http#listener-client-address',
    terms: 'cdn real ip',
  },
  { label: ['Rate limit', '속도 제한'], href: '/listeners/:listener#listener-access', terms: 'throttle 429 요청' },
  { label: ['Timeouts', '타임아웃'], href: '/listeners/:listener#listener-limits', terms: 'limits idle 시간 제한' },
  {
    label: ['PROXY protocol', 'PROXY 프로토콜'],
    href: '/listeners/:listener#listener-layer4',
    terms: 'port range 포트 범위',
  },
  {
    label: ['Forwarding mode', '전달 방식'],
    href: '/listeners/:tcp#listener-forwarding',
    terms: 'nat dsr direct transparent 투명',
  },
  { label: ['Access lists', '접근 목록'], href: '/listeners#access-lists', terms: 'acl allow deny 허용 거부' },
  {
    label: ['Health check', '헬스 체크'],
    href: '/pools/:pool#health-check',
    terms: 'monitor probe 상태 검사 헬스체크',
  },
  {
    label: ['Circuit breaker', '서킷 브레이커'],
    href: '/pools/:pool#pool-traffic',
    terms: 'passive outlier eject 패시브',
  },
  { label: ['Maintenance page', '점검 페이지'], href: '/pools/:pool#maintenance', terms: 'sorry 유지보수' },
  {
    label: ['Session persistence', '세션 지속성'],
    href: '/pools/:pool#persistence',
    terms: 'sticky cookie affinity 쿠키 고정 유지',
  },
  { label: ['Request queue', '요청 대기열'], href: '/pools/:pool#pool-queue', terms: 'maxconn 큐' },
  {
    label: ['Concurrency limit', '동시성 제한'],
    href: '/pools/:pool#pool-concurrency',
    terms: 'adaptive overload 과부하',
  },
  {
    label: ['Balancing algorithm', '부하 분산 알고리즘'],
    href: '/pools/:pool#pool-connections',
    terms: 'round robin least hash 라운드 로빈 해시',
  },
  {
    label: ['Response timeout', '응답 제한 시간'],
    href: '/pools/:pool#pool-connections',
    terms: 'server connect 504 retries 재시도',
  },
  { label: ['DNS resolver', 'DNS 리졸버'], href: '/pools#dns', terms: 'nameserver srv 네임서버' },
  { label: ['BGP', 'BGP'], href: '/vips', terms: 'ecmp active-active routers 라우터' },
  {
    label: ['Alarm notifications', '경보 알림'],
    href: '/alarms#alarm-destinations',
    terms: 'slack teams pagerduty smtp 슬랙',
  },
  { label: ['Signing requests', '서명 요청'], href: '/certificates#signing-requests', terms: 'csr pki company 사내' },
  { label: ['Support bundle', '지원 번들'], href: '/backup#support', terms: 'diagnostics 진단' },
]

export const topics = (): Topic[] => [...features.flatMap((feature) => feature.topics ?? []), ...coreTopics]

/** How many listeners or pools are offered for one topic. Typing a name finds the others. */
const ownersShown = 2

/** The names of the objects whose page has the topic. */
function ownersOf(placeholder: string, { listeners, pools }: ExpandedDocument): string[] {
  if (placeholder === 'site') {
    const routes = listeners.flatMap((listener) => (listener.protocol.startsWith('http') ? listener.routes : []))
    return [...new Set(routes.flatMap(({ hosts }) => hosts))]
  }
  const owners =
    placeholder === 'pool'
      ? pools
      : listeners.filter(({ protocol }) => protocol.startsWith(placeholder === 'listener' ? '' : placeholder))
  return owners.map(({ name }) => name)
}

/**
 * Candidates for `search`. Words that do not match a topic select its listener or pool by name.
 * @param location the open page; its object comes first
 */
export function topicsFor(
  query: string,
  language: string,
  document: ExpandedDocument,
  location: string,
): (Searchable & { readonly href: string })[] {
  const words: string[] = query.toLowerCase().match(/\S+/g) ?? []
  return topics().flatMap(({ label, terms, href }) => {
    const entry = { label: label[language === 'ko' ? 1 : 0], terms: `${label.join(' ').toLowerCase()} ${terms}`, href }
    const rest = words.filter((word) => search([entry], word).length === 0)
    if (rest.length === words.length) return []
    const [, list = '', placeholder, section = ''] = /^(.*)\/:(\w+)(.*)$/.exec(href) ?? []
    if (placeholder === undefined) return entry
    const owners = ownersOf(placeholder, document)
    if (owners.length === 0) return { ...entry, href: list }
    const rank = (name: string): number =>
      words.includes(name.toLowerCase()) ? 0 : location === `${list}/${name}` ? 1 : 2
    return owners
      .filter((name) => rest.every((word) => name.toLowerCase().includes(word)))
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, ownersShown)
      .map((name) => ({ ...entry, description: name, href: `${list}/${encodeURIComponent(name)}${section}` }))
  })
}
