/** SNAT 풀 메시지. */
import type { Translation } from '../../../../messages/message.ts'
import type { snatMessages } from './en.ts'

export const snat: Translation<typeof snatMessages> = {
  duplicate: '{{address}}이(가) 두 번 나열되어 있습니다.',
  selectionUnused: '`sourceAddresses`가 없으면 효과가 없습니다.',
  notUnicast: '링크 로컬이 아닌 유니캐스트 주소여야 합니다.',
  activeActive: '멤버의 응답이 다른 노드에 도착할 수 있으므로 액티브-액티브 VIP는 사용할 수 없습니다.',
  tooMany: '모든 풀을 합쳐 서로 다른 출발지 주소는 최대 {{max}}개입니다.',
  unreachable:
    '멤버 {{name}}({{address}})에 연결할 수 있는 주소가 없습니다. IP 버전이 같아야 하며 루프백 주소는 루프백에만 연결할 수 있습니다.',
  conflict: '리스너 {{name}}의 `{{setting}}`과(와) 함께 사용할 수 없습니다. 그 리스너에 별도의 풀을 지정하세요.',
  otherNode:
    '리스너 {{name}}과(와) 다른 노드에 있을 수 있는 VIP만 있습니다. 리스너와 같은 그룹의 VIP 또는 각 노드의 주소를 추가하세요.',
  noFallback:
    'VIP만 있어 VIP를 넘길 때 유휴 연결을 즉시 닫으므로 멀리 있는 클라이언트의 요청이 실패할 수 있습니다. 각 노드의 주소를 추가하거나, 같은 포트에서 2xx 또는 3xx만 허용하는 HTTP 헬스 체크를 설정하세요.',
  missing:
    '이 노드에 풀 {{name}}의 출발지 주소가 하나도 없습니다(영향받는 풀: {{total}}개). 인터페이스에 주소를 추가하거나 VIP로 만드세요.',
}
