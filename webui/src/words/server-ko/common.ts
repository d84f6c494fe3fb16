/** 메시지를 잇는 방법. */
import type { commonMessages } from '../../../../messages/en/common.ts'
import type { Translation } from '../../../../messages/message.ts'

export const common: Translation<typeof commonMessages> = {
  verbatim: '{{text}}',
  sentence: '{{clause}}.',
  sentences: '{{first}}. {{second}}',
  clauses: '{{first}}. {{second}}',
  about: '{{subject}}: {{message}}',
  and: '{{others}}, {{last}}',
  or: '{{others}} 또는 {{last}}',
  credentialPaused: '자격 증명이 거부되어 Haechi는 4시간에 최대 3번만 자동으로 다시 시도합니다.',
  retryAfter: '서비스가 요청한 대기 시간(Retry-After)이 {{seconds}}초 뒤에 끝납니다.',
}
