import type { faultsMessages } from '../../../../messages/en/faults.ts'
import type { Translation } from '../../../../messages/message.ts'

export const faults: Translation<typeof faultsMessages> = {
  leaving: '장비가 곧 재시작됩니다',
  vip: '이 노드는 VIP {{name}}을(를) 보유할 수 없습니다({{reason}})',
  vips: '이 노드는 VIP {{name}} 외 {{more}}개를 보유할 수 없습니다({{reason}})',
  gatewayDown: '{{device}}에서 게이트웨이 {{address}}의 응답이 없습니다',
  routeGone: '{{device}}의 게이트웨이 {{address}} 경로가 사라졌습니다',
  trackedDown: '추적 주소 {{address}}의 응답이 없습니다',
  loss: '{{address}} 방향 패킷 손실이 약 {{percent}}%입니다',
  cutOff: 'VIP 네트워크에서 다른 노드와 단절되었습니다',
  pool: '이 노드에서는 풀 {{name}}에 연결할 수 없지만 다른 노드에서는 연결됩니다',
  pools: '이 노드에서는 풀 {{name}} 외 {{more}}개에 연결할 수 없지만 다른 노드에서는 연결됩니다',
  unspecified: '기능이 저하되었으며, 이 릴리스는 측정값을 보고하지 않습니다',
}
