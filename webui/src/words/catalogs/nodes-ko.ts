/** 노드 페이지의 한국어 문구. */
import type { nodesEn } from './nodes-en.ts'

export const nodesKo: typeof nodesEn = {
  takeover: {
    title: '지금 보유 노드에 장애가 발생할 경우의 영향',
    group: 'VIP 그룹',
    all: '모든 VIP',
    ungrouped: '그룹이 없는 VIP',
    holder: '보유 노드',
    standby: '대기 노드',
    outcome: '페일오버 후 문제',
    nothing: '없음',
    notChecked: '확인되지 않음: {{what}}',
    noStandby: '인계받을 노드가 없습니다',
  },
  title: '합의',
  certificates: {
    title: '클러스터 인증서',
    summary: '인증 기관은 {{expires}}에 만료됩니다. 자동 갱신 예정일은 {{renews}}입니다.',
    replaced: '{{date}} 전에 브라우저와 API 클라이언트의 이전 인증 기관 인증서를 교체하십시오.',
    node: '노드',
    state: '인증서',
    states: { current: '최신', pending: '갱신 대기', unknown: '알 수 없음' },
    expires: '만료일',
    clock: '시계 오차(초)',
    renew: '지금 갱신',
    renewTitle: '클러스터 인증서를 갱신하시겠습니까?',
    renewText:
      '인증 기관과 모든 노드의 인증서가 지금부터 10년 동안 유효해집니다. 키는 그대로이며 연결은 끊기지 않습니다.',
  },
  address: {
    title: '{{name}} 주소 변경',
    note: '먼저 이 장비에 새 주소를 추가하고 다른 노드에서 연결할 수 있는지 확인하십시오. 노드는 VIP를 넘긴 뒤 재시작합니다. 다른 노드가 없으면 재시작하는 동안 트래픽이 중단됩니다.',
    address: '클러스터 주소',
    apiAddress: 'API 및 콘솔 주소',
    action: '변경 후 재시작',
    restarting: '노드를 재시작하는 중입니다. 콘솔 주소:',
  },
  leader: '리더',
  noLeader: '알 수 없음',
  term: 'Raft 임기(term)',
  quorum: '쿼럼',
  hasQuorum: '있음',
  noQuorum: '없음',
  lease: 'VIP 리스 잔여 시간',
  processes: '제어, 프록시',
}
