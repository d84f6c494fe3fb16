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
    noStandby: '인계받을 노드가 없습니다',
  },
  title: '합의',
  leader: '리더',
  noLeader: '알 수 없음',
  term: 'Raft 임기(term)',
  quorum: '쿼럼',
  hasQuorum: '있음',
  noQuorum: '없음',
  lease: 'VIP 리스 잔여 시간',
  processes: '제어, 프록시',
}
