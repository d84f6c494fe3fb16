/** Korean texts of the forms of edge filters. */
import type { filterFormsEn } from './filter-forms-en.ts'

export const filterFormsKo: typeof filterFormsEn = {
  title: '엣지 필터',
  note: '요청은 이 순서로 필터를 거칩니다. 라우트는 이 설정을 상속합니다.',
  routeNote: '여기서 바꾸지 않으면 리스너의 설정을 상속합니다.',
  more: '추가 설정',
  add: '추가',
  addTo: '{{name}} 추가',
  remove: '{{name}} 삭제',
  actions: '작업',
  turnedOff: '{{name}}: 끔',
  secretStored: '저장됨. 바꾸려면 입력',
  removeSecret: '시크릿 삭제',
  mode: {
    label: '상태',
    hint: '리스너 전체에 적용됩니다.',
    routeHint: '여기서 바꾸지 않은 필드는 리스너에서 상속합니다.',
    partHint: '개별 허용 목록이나 한도는 리스너의 것을 대체합니다. 리스너의 나머지 제한은 계속 적용됩니다.',
    on: '켬',
    off: '끔',
    own: '개별 설정',
    inheritOn: '상속(켬)',
    inheritOff: '상속(끔)',
  },
  none: { chosen: '없음', authority: '시스템 CA' },
  shared: { title: '엣지 필터 설정', note: '모든 리스너가 공유합니다. 필터는 리스너나 라우트에서 켭니다.' },
  scope: { label: '범위', hint: '요청을 집계하는 범위입니다.', node: '노드별', cluster: '클러스터 전체' },
}
