/** 프록시가 요청을 거부하거나 처리하지 못한 이유. */
import type { refusalMessages } from '../../../../messages/en/refusal.ts'
import type { Translation } from '../../../../messages/message.ts'

export const refusal: Translation<typeof refusalMessages> = {
  badRequestLine: '요청 줄의 형식이 잘못되었습니다.',
  badTarget: 'URL의 형식이나 문자가 잘못되었습니다.',
  badFieldName: '헤더 이름이 잘못되었습니다.',
  badFieldValue: '헤더 값에 허용되지 않는 문자가 있습니다.',
  folding: '헤더 줄이 공백으로 시작합니다.',
  bareLineFeed: '줄이 CRLF가 아닌 LF로 끝납니다.',
  badHost: 'Host 헤더가 없거나, 중복되었거나, 잘못되었습니다.',
  badFraming: 'Content-Length 또는 Transfer-Encoding이 잘못되었거나 서로 충돌합니다.',
  badUpgrade: '업그레이드 요청이 잘못되었습니다.',
  ambiguousPath: '요청이 모호합니다. 멤버가 라우트와 다르게 해석할 수 있습니다.',
  noMemberUp: '풀에 정상 상태인 멤버가 없었습니다.',
  membersBusy: '멤버 {{total}}개 중 {{up}}개가 정상이었지만 요청을 더 받을 수 있는 멤버가 없었습니다.',
  replacedResponse: '응답 규칙이 상태 코드 {{status}} 응답을 교체했습니다.',
  ruleResponse: '요청 규칙이 일치하여 이 응답을 보냈습니다.',
  cutResponse: '이 상태 코드로 시작된 응답이 끝나기 전에 끊겼습니다.',
  rateLimited: '한도를 모두 사용했습니다. 다음 요청은 {{seconds}}초 뒤에 허용됩니다.',
  fixedResponse: '이 라우트는 일치하는 모든 요청에 이 응답을 보냅니다.',
}
