/** What the command palette finds for a query, and in which order. Pure. */
import type { ConfigurationDocument } from '../../../node/api/contract/types.ts'
import { originOf } from '../../../node/config/expansion/origins.ts'
import { defaultPageSize } from '../display/paging.ts'
import { revisionOf } from '../draft/model/revisions.ts'

export type ObjectKind = 'vip' | 'listener' | 'route' | 'pool' | 'member' | 'certificate' | 'node'
export type Command = 'setup' | 'certificate' | 'handover' | 'light' | 'dark' | 'language' | 'signOut'

/** Search terms of each kind of object. All terms apply in both languages, because operators mix them. */
export const kindTerms: Readonly<Record<ObjectKind, string>> = {
  vip: 'vips virtual ip floating vrrp keepalived 가상 아이피 주소',
  listener: 'listeners frontends virtual server bind port 리스너 프런트엔드 프론트엔드 가상 서버 포트',
  route: 'routes rules location vhost 라우트 라우팅 규칙 경로',
  pool: 'pools backends upstreams target group farm 풀 백엔드 업스트림',
  member: 'members real servers endpoints 멤버 리얼 서버',
  certificate: 'certificates certs ssl tls https pem 인증서',
  node: 'nodes machines appliances 노드 장비',
}

/** By the `word` of a page in places.ts. Features bring their own. */
export const pageTerms: Readonly<Record<string, string>> = {
  overview: 'overview dashboard home status stats traffic 현황 대시보드 상태 통계 트래픽',
  topology: 'topology map diagram graph 토폴로지 구성도',
  alarms: 'alarms alerts notifications webhook email syslog 경보 알람 알림 웹훅 메일',
  sessions: 'sessions sticky persistence affinity stick table 세션 고정 지속성',
  drills: 'drills failover test chaos 장애 훈련 페일오버',
  requests: 'requests live tail top clients paths errors 요청 실시간 상위 클라이언트 경로 오류',
  edge: 'edge filters security 엣지 에지 필터 보안',
  logs: 'logs access log journal 로그',
  vips: `${kindTerms.vip} failover preempt bgp 페일오버 절체`,
  listeners: `${kindTerms.listener} ${kindTerms.route} acl redirect rate limit 리다이렉트 접근 제한`,
  pools: `${kindTerms.pool} ${kindTerms.member} drain disable enable maintenance health check weight 드레인 비활성화 활성화 점검 헬스 체크 가중치`,
  certificates: kindTerms.certificate,
  configuration: 'configuration yaml import export haproxy nginx f5 bigip ucs settings 구성 설정 가져오기 내보내기',
  revisions: 'revisions history rollback roll back undo diff 리비전 이력 롤백 되돌리기',
  nodes: `${kindTerms.node} cluster witness quorum join invite 클러스터 쿼럼 초대`,
  updates: 'updates upgrade firmware version 업데이트 업그레이드 펌웨어 버전',
  users: 'users roles rbac grants teams sso oidc 사용자 역할 권한',
  account: 'account profile api tokens 2fa mfa totp 계정 토큰 2단계',
  audit: 'audit trail 감사',
  manual: 'manual help docs documentation guides 매뉴얼 메뉴얼 도움말 설명서 문서 가이드',
  backup: 'backup restore support bundle 백업 복원 복구 지원',
}

export const commandTerms: Readonly<Record<Command, string>> = {
  setup:
    'setup wizard templates new add create service kubernetes k8s postgresql patroni redis exchange iis grpc dns 마법사 템플릿 새 서비스 추가',
  certificate: `${kindTerms.certificate} upload renew 업로드 갱신`,
  handover: 'failover fail over switchover handover takeover standby 페일오버 절체 전환 장애 조치',
  light: 'light theme mode colors 라이트 테마',
  dark: 'dark theme mode colors 다크 테마',
  language: 'language english korean 언어 영어 한국어',
  signOut: 'logout log out sign out 로그아웃',
}

export interface FoundObject {
  readonly kind: ObjectKind
  readonly name: string
  /** The listener of a route, or the pool of a member; else empty. */
  readonly parent: string
  /** Addresses, hosts and paths. They are shown and searched. */
  readonly detail: string
  readonly href: string
}

/** The link to the page at `href`. If its list of `count` rows has several pages, the link searches for `name`. */
export function linkToRow(href: string, name: string, count: number): string {
  return count > defaultPageSize ? `${href}?search=${encodeURIComponent(name)}` : href
}

/** The named objects of a document and its sites. A site's pool is found by the site's hosts too. Routes and members link to the page that edits them. */
export function objectsOf(stored: ConfigurationDocument): FoundObject[] {
  const { expansion } = revisionOf(stored)
  const { vips, listeners, pools } = expansion.document
  const hostsOf = (pool: object): string =>
    stored.sites?.[originOf(expansion, pool)?.index ?? -1]?.hosts.join(' ') ?? ''
  const object = (kind: ObjectKind, page: string, name: string, detail: string, parent = ''): FoundObject => ({
    kind,
    name,
    parent,
    detail,
    href: `/${page}/${encodeURIComponent(parent === '' ? name : parent)}`,
  })
  return [
    ...vips.map(({ name, address }) => object('vip', 'vips', name, address)),
    ...listeners.map(({ name, protocol, port }) =>
      object('listener', 'listeners', name, `${protocol.toUpperCase()} ${port}`),
    ),
    ...pools.map((pool) => object('pool', 'pools', pool.name, hostsOf(pool))),
    ...listeners.flatMap(({ name, routes }) =>
      routes.map((route) => {
        const found = object('route', 'listeners', route.name, [...route.hosts, ...route.paths].join(' '), name)
        return { ...found, href: linkToRow(found.href, route.name, routes.length) }
      }),
    ),
    ...pools.flatMap(({ name, members }) =>
      members.map((member) => object('member', 'pools', member.name, member.address, name)),
    ),
  ]
}

export interface Searchable {
  readonly label: string
  readonly description?: string
  /** Synonyms, in lower case and separated by spaces. A query matches the beginning of one. */
  readonly terms: string
}

/**
 * The entries that match every word of the query: exact labels first, then labels that begin with the query, labels
 * that contain its words, and matches by description or synonym. Entries of equal rank keep their order.
 */
export function search<T extends Searchable>(entries: readonly T[], query: string): T[] {
  const words = query.toLowerCase().match(/\S+/g) ?? []
  const phrase = words.join(' ')
  const ranks: T[][] = [[], [], [], []]
  for (const entry of entries) {
    const label = entry.label.toLowerCase()
    const shown = `${label} ${entry.description?.toLowerCase() ?? ''}`
    if (!words.every((word) => shown.includes(word) || ` ${entry.terms}`.includes(` ${word}`))) continue
    const rank =
      label === phrase ? 0 : label.startsWith(phrase) ? 1 : words.every((word) => label.includes(word)) ? 2 : 3
    ranks[rank]!.push(entry)
  }
  return ranks.flat()
}
