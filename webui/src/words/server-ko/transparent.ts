/** transparent 메시지. */
import type { transparentMessages } from '../../../../messages/en/transparent.ts'
import type { Translation } from '../../../../messages/message.ts'

export const transparent: Translation<typeof transparentMessages> = {
  notWithDirect: '`forward: direct`에서는 멤버가 항상 클라이언트 주소를 보므로 효과가 없습니다. 제거하세요.',
  activeActive: '멤버는 응답을 게이트웨이 하나로 보내므로 액티브-액티브 VIP {{name}}과(와) 함께 사용할 수 없습니다.',
  family:
    '클라이언트와 주소 체계가 같은 멤버가 필요하지만 풀 {{pool}}에는 {{address}}과(와) 주소 체계가 같은 멤버가 없습니다.',
  notPermitted: '투명 모드에는 root 또는 CAP_NET_ADMIN 권한이 필요합니다.',
  policyRouteFailed:
    '투명 모드에는 정책 라우팅(CONFIG_IP_MULTIPLE_TABLES, CONFIG_IPV6_MULTIPLE_TABLES)이 필요합니다: {{cause}}',
  socketMatchFailed: '투명 모드에는 소켓 매치(nft_socket)를 지원하는 nftables가 필요합니다: {{cause}}',
  imported:
    '멤버는 클라이언트의 주소를 보지만 포트는 보지 못합니다. 방화벽 규칙과 정책 라우트는 Haechi가 직접 설정합니다. 멤버의 게이트웨이는 VIP 또는 이 호스트여야 합니다.',
  importedForSome:
    '`transparent`는 리스너 전체에 적용되는데 일부 대상은 클라이언트 주소를 사용하지 않습니다. 멤버는 노드의 주소를 봅니다.',
  returnPathMissing:
    '응답 경로가 없습니다. {{members}}은(는) 헬스 체크를 통과했지만 클라이언트 주소로 가는 응답이 이 노드를 거치지 않습니다. 멤버에서 클라이언트로 가는 응답을, 멤버 네트워크에 있고 리스너와 장애 조치 그룹이 같은 VIP로 라우팅하세요.',
}
