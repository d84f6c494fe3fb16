/** `rules`와 `responseRules`의 문제. */
import type { orderedRuleMessages } from '../../../../messages/en/ordered-rules.ts'
import type { Translation } from '../../../../messages/message.ts'

export const orderedRule: Translation<typeof orderedRuleMessages> = {
  noAction: '동작이 없습니다. 사용할 수 있는 동작: {{actions}}',
  severalActions: '동작은 하나만 쓸 수 있습니다(현재: {{found}}). 동작마다 규칙을 따로 작성하세요',
  noCondition: '조건이 하나 이상 필요합니다',
  rerouteOnListener: '리스너의 규칙은 라우팅 전에 실행됩니다. 대신 `next: stop`을 쓰세요',
  oneHost: '요청에는 Host 헤더가 정확히 하나 있어야 합니다. 규칙으로는 값만 바꿀 수 있습니다',
  unsetVariable: '{{name}} 변수를 읽지만, 이 요청에 그 값을 설정하는 `setVariable` 규칙이 없습니다',
  lateVariable: '{{name}} 변수를 규칙이 설정하기 전에 읽습니다. 리스너의 `rules`에서 설정하세요',
  tooManyVariables: '리스너와 라우트의 규칙에는 변수 이름을 최대 {{max}}개 쓸 수 있습니다(현재 {{count}}개)',
  responseVariable: '응답은 `responseRules`에서만 읽을 수 있습니다',
  captureNeedsPattern: '{{group}} 그룹을 쓰려면 규칙이나 그 라우트에 `{{field}}` 설정이 필요합니다',
  earlyRequestId: '"$request_id"는 라우팅 후에 정해집니다. 라우트의 규칙이나 `headers`에서 쓰세요',
  unreachable: '앞의 규칙이 항상 목록을 끝내므로 실행되지 않습니다',
  rerouteLoop:
    '새 경로가 이 라우트를 다시 선택하므로 모든 요청이 실패합니다. 이 라우트 앞에 그 경로의 라우트를 추가하세요',
}
