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
  noHeartbeats: '{{device}}에서 {{names}}의 하트비트가 수신되지 않습니다',
  noConnection: '어느 네트워크에서도 {{names}}에 연결되지 않습니다',
  restarted: '워커가 멈춰 데이터 플레인을 다시 시작했습니다',
  silentWorkers: '프록시 워커가 응답하지 않습니다',
  failingPool: '풀 {{name}}의 모든 멤버가 최근 헬스 체크에 실패했습니다',
  unmeasured: '확인되지 않음: 측정값을 보고하지 않습니다',
  undecided: '확인되지 않음: {{device}}에서 노드 간 통신이 끊겼으며 단절된 쪽을 판별할 게이트웨이가 없습니다',
  noMajority: '연결되는 투표 노드가 부족해 {{holder}} 없이는 선출될 수 없습니다',
  needsAnchor: '앵커 노드 {{holder}} 없이는 선출될 수 없습니다',
  noStorage: '스토리지가 동작하지 않는 동안에는 선출될 수 없습니다',
  servesWorse: '{{name}}의 서비스 상태가 {{holder}}보다 나쁠 수 있습니다: {{reason}}',
}
