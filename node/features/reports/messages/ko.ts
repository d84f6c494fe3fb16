/** 월간 보고서의 오류. */
import type { Translation } from '../../../../messages/message.ts'
import type { reportsMessages } from './en.ts'

export const reports: Translation<typeof reportsMessages> = {
  invalidMonth: '월은 "last"이거나 {{first}}부터 {{last}}까지여야 합니다.',
  unknownSite: '사이트 {{host}}이(가) 없고, 이 달의 수치도 없습니다.',
  unreadable: '이 노드는 수치를 읽을 수 없습니다: {{cause}}. 다른 노드에서 조회하세요.',
}
