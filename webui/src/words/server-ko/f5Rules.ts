/** BIG-IP 데이터 그룹, 트래픽 정책, 단순 iRule 가져오기 안내. */
import type { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import type { Translation } from '../../../../messages/message.ts'

export const f5Rules: Translation<typeof f5RulesMessages> = {
  missing: '{{type}} {{name}} 항목이 파일에 없습니다.',
  builtIn: '내장 iRule {{name}}에 대응하는 기능이 없습니다.',
  externalFile:
    '데이터 그룹 {{name}}의 파일이 없습니다. 가져올 파일과 같은 폴더에 {{file}} 파일을 두고 CLI를 사용하십시오.',
  badRecord: '데이터 그룹 {{name}}의 {{index}}번째 레코드가 올바르지 않거나 라우트 도메인을 지정합니다.',
  untranslated: '{{what}} 항목은 라우트나 접근 목록으로 변환할 수 없습니다.',
  secret:
    '비밀번호나 키가 들어 있을 수 있으며, 가져오면 조회 권한만으로 읽을 수 있습니다. 대신 인증 필터를 사용하세요.',
  tooComplex: '정책과 iRule의 조건 조합이 너무 많습니다.',
  needsHttp: '{{what}} 항목에는 HTTP 리스너가 필요합니다.',
  dropIs403: '요청에 403으로 응답합니다. BIG-IP는 연결을 끊습니다.',
  logOmitted: '이 로그 메시지는 기록하지 않습니다. 액세스 로그를 사용하십시오.',
  forwardedFor: 'Haechi는 항상 X-Forwarded-For를 클라이언트 주소로 설정합니다.',
  bestMatch: 'best-match 규칙은 조건 수, 값의 길이 순으로 정렬합니다. 겹치는 라우트를 확인하십시오.',
  bestMatchGuard: '트래픽을 거부하는 best-match 정책은 순서를 안전하게 정할 수 없습니다. first-match로 바꾸십시오.',
  policyAndScript: '정책과 스크립트가 필요한 iRule이 서로 영향을 주어 실행 순서를 유지할 수 없습니다.',
}
