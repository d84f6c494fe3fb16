/** Korean texts of SNAT pools. */
import type { en } from './en.ts'

export const ko: typeof en = {
  title: 'SNAT 풀',
  note: '멤버에 연결할 때 이 주소들을 사용합니다.',
  selection: '주소 선택',
  selectionHint: '자동: 세션 지속성이나 출발지 해시를 쓰는 풀에서는 클라이언트별로 선택합니다.',
  selections: { auto: '자동', client: '클라이언트별', 'round-robin': '라운드 로빈' },
  addresses: '출발지 주소',
  addressesHint: '리스너와 같은 그룹의 VIP 또는 각 노드의 주소입니다. 비워 두면 노드 주소를 사용합니다.',
}
