/** 변경 충돌과 객체의 관리 도구. */
import type { writersMessages } from '../../../../messages/en/writers.ts'
import type { Translation } from '../../../../messages/message.ts'

export const writers: Translation<typeof writersMessages> = {
  baseInvalid:
    'Haechi-Base-Revision에는 12 또는 12;whole과 같은 리비전 번호를 지정해야 하며 If-Match와 함께 쓸 수 없습니다.',
  intentInvalid: 'Haechi-Intent는 edit, rollback, revert 중 하나여야 합니다.',
  managerInvalid: '관리 도구 이름은 영문 소문자, 숫자, 하이픈 1~63자여야 하며 "kubernetes"는 쓸 수 없습니다.',
  conflict:
    '리비전 {{revision}} 이후 다른 사용자가 {{paths}}에 충돌하는 변경을 적용했습니다. 변경된 내용은 없습니다. 구성을 다시 읽은 후 재시도하십시오.',
  removed: '{{manager}}에서 관리하는 객체({{total}}개)를 삭제합니다: {{paths}}.',
  changed:
    '{{manager}}에서 관리하는 객체({{total}}개)를 변경합니다: {{paths}}. 다음 실행에서 이 변경을 덮어쓸 수 있습니다.',
  partInvalid: 'Haechi-Part에는 `replace` 또는 `add`를 지정해야 합니다.',
  taken:
    '부분 구성이 {{path}}을(를) 이름이 같은 다른 객체로 대체하므로, 지금 이 객체를 쓰는 사이트가 영향을 받습니다. 부분 구성에서 이름을 바꾸십시오.',
  sitesRemoved:
    '이 파일은 전체 구성을 대체하며 사이트 {{total}}개 중 {{removed}}개를 삭제합니다: {{names}}. 부분 구성이라면 --part로 적용하십시오.',
  controllerRemoved:
    '연결 {{name}}의 Kubernetes 컨트롤러와 이 컨트롤러가 관리하는 모든 객체({{total}}개)를 삭제합니다.',
  controllerRevision:
    '리비전 {{revision}}은(는) Kubernetes 컨트롤러가 만들었습니다. Kubernetes에서 변경을 되돌리십시오.',
  nothingToUndo: '저장된 리비전 중 사용자나 지정한 관리 도구가 만든 것이 없습니다. 되돌릴 리비전을 지정하십시오.',
  noMatch: '"{{pattern}}"에 해당하는 객체가 없습니다. pools/web 같은 경로나 pools/shop-* 같은 접두사를 지정하십시오.',
  assigned: '{{manager}}에서 관리: {{paths}}',
  released: '관리 해제: {{paths}}',
}
