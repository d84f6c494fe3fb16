/** URL에서 갱신하는 목록의 메시지. */
import type { Translation } from '../../../../messages/message.ts'
import type { listsMessages } from './en.ts'

export const lists: Translation<typeof listsMessages> = {
  url: '자격 증명과 프래그먼트가 없는 http 또는 https URL',
  invalidUrl: '호스트 또는 포트가 올바르지 않습니다.',
  forbidden: '`listSources`는 관리자만 변경할 수 있습니다. GET /api/v1/config가 반환한 그대로 보내세요.',
  scheduleForbidden: '`listSources`는 관리자만 변경할 수 있습니다.',
  needsUrl: 'URL을 하나 이상 지정하세요.',
  oneTarget: '`accessList`와 `authority` 중 하나만 지정하세요.',
  secondSource: '이 목록에는 이미 소스가 있습니다. 그 소스에 URL을 추가하세요.',
  selectNeedsAddresses: '`select`는 `accessList`에만 적용됩니다.',
  managed: '컨트롤러가 관리하는 접근 목록입니다.',
  needsHttps: '주소 목록에는 서명이 없으므로 https URL이 필요합니다.',
  needsCluster:
    '`listSources`에는 마지막 정상 사본을 보관할 클러스터가 필요합니다. `haechi start`를 사용하거나, 파일을 갱신하고 SIGHUP을 보내세요.',
  failed: '{{url}}: {{cause}}',
  status: '서버가 HTTP {{status}}(으)로 응답했습니다.',
  timeout: '{{seconds}}초 안에 응답이 끝나지 않았습니다.',
  tooLarge: '목록이 {{max}}바이트보다 큽니다.',
  empty: '응답에 주소가 없습니다.',
  badLine: '{{line}}번째 줄이 주소나 네트워크가 아닙니다.',
  badJson: '응답이 올바른 JSON이 아닙니다.',
  badNetwork: '{{network}}은(는) 올바른 네트워크가 아닙니다.',
  selectNeedsJson: '`select`가 지정되었지만 응답이 JSON이 아닙니다.',
  needsSelect: '목록에 여러 서비스가 있습니다. `select`에 하나를 지정하세요.',
  tooWide: '목록이 인터넷의 너무 넓은 범위를 포함합니다.',
  older: '목록이 사용 중인 사본보다 오래되었습니다.',
  notCrl: '응답이 DER 또는 PEM 형식의 폐기 목록이 아닙니다.',
  wrongIssuer: '이 인증 기관의 CA가 발급하고 서명한 목록이 아닙니다.',
  partial: '델타 또는 부분 CRL이거나 알 수 없는 중요 확장이 있습니다. 전체 CRL의 URL을 사용하세요.',
  notCurrent: '목록이 만료되었거나 아직 유효하지 않습니다.',
  uncovered: '{{subject}}의 폐기 목록이 없어 해당 클라이언트가 거부됩니다. URL을 추가하세요.',
  notStored: '클러스터가 목록을 저장하지 못했습니다: {{cause}}',
}
