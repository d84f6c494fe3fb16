/** 임시 차단과 작업 증명 챌린지. */
import type { abuseMessages } from './en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const abuse: Translation<typeof abuseMessages> = {
  noErrorStatuses: '`errors`에는 상태 코드가 하나 이상 필요합니다.',
  tooManySettings:
    '`ban`이나 `challenge`는 리스너와 라우트 최대 {{max}}개에 설정할 수 있습니다. 현재 {{count}}개입니다.',
  invalidField: '{{field}} 필드가 올바르지 않습니다: {{message}}',
  expectedClient: 'IPv4 주소, IPv6 주소 또는 IPv6 /64 프리픽스가 필요합니다.',
  expectedDuration: '10m처럼 1s~168h 범위의 기간이 필요합니다.',
  listenerWithoutBans: '`ban`이 설정된 "{{listener}}" 리스너가 없습니다.',
  noListenerWithBans: '`ban`이 설정된 리스너가 없습니다. 먼저 리스너에 `ban: {}`을 추가하세요.',
  clientExempt: '{{client}} 주소는 예외 대상, 신뢰하는 프록시 또는 클러스터 노드이므로 차단할 수 없습니다.',
  listFull: '차단 목록이 가득 찼습니다. 접근 목록을 사용하세요.',
  notBanned: '{{client}} 주소는 차단되어 있지 않습니다.',
  banned: '{{listeners}}에서 {{client}} 주소를 {{duration}} 동안 차단',
  lifted: '{{listeners}}에서 {{client}} 주소의 차단 해제',
  standalone: '`haechi run`은 nftables를 변경하지 않습니다.',
  loopback: '리스너가 루프백 주소를 사용합니다.',
  proxyProtocol: '클라이언트 주소를 PROXY 헤더에서 가져옵니다.',
  managementPort: '리스너가 API나 클러스터의 포트를 사용합니다.',
  kernelPending: 'nftables 규칙을 설치하는 중입니다.',
  reviewDoubt: '클라이언트가 챌린지를 받고 푸는지 여부',
  reviewPrograms: '브라우저로 보이지 않는 클라이언트의 챌린지(챌린지가 켜진 곳에서는 `exempt`에 없으면 403을 받음)',
  wasBanned: '이 리스너에서 차단된 클라이언트입니다.',
  gotChallengePage: '유효한 통과 쿠키가 없어 챌린지 페이지를 보냈습니다.',
  noChallengePage: '유효한 통과 쿠키가 없습니다. 챌린지는 페이지를 여는 브라우저만 풀 수 있습니다.',
}
