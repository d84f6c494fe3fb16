/** servers 메시지. */
import type { Translation } from '../../../../messages/message.ts'
import type { serversMessages } from './en.ts'

export const servers: Translation<typeof serversMessages> = {
  listedTwice: '서버 {{address}}이(가) 두 번 나옵니다.',
  serviceName: '{{address}}은(는) 서버가 아닌 SRV 이름입니다. 대상 서버의 주소를 사용하십시오.',
  unused: '주소가 {{address}}인 멤버가 없어 이 항목은 현재 효과가 없습니다.',
  deadlineNeedsDrain: '기한은 drain 상태에만 지정할 수 있습니다. disableAt을 제거하십시오.',
  invalidState: '서버의 상태가 올바르지 않습니다.',
  invalidAddress: '서버는 포트 없이 주소로 지정합니다.',
  unknown: '주소가 {{address}}인 멤버가 어느 풀에도 없습니다.',
  stateFromName: '{{address}}은(는) {{name}}의 주소이므로 {{state}} 상태입니다. 그 서버를 먼저 사용 상태로 바꾸십시오.',
}
