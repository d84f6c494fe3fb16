/** 트레이스 내보내기 메시지. */
import type { tracingMessages } from './en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const tracing: Translation<typeof tracingMessages> = {
  collectorUrl: '"http://collector.example.com:4318" 같은 URL(인증 정보와 쿼리 제외)',
  headerSecret: '인쇄 가능한 ASCII 문자 1~2000자의 비밀 값',
  cleartextHeaders: '이 헤더는 암호화되지 않은 채 전송됩니다. https `endpoint`를 사용하세요',
  headerReserved: '{{name}} 헤더는 직접 지정할 수 없습니다.',
  forbidden:
    '`tracing`은 관리자만 변경할 수 있습니다. GET /api/v1/config가 반환한 그대로(비밀 값은 암호화된 상태로) 보내십시오.',
  scheduleForbidden: '`tracing`은 관리자만 변경할 수 있습니다.',
}
