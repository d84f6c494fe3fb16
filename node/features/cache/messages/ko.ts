/** 캐시 메시지. */
import type { cacheMessages } from './en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const cache: Translation<typeof cacheMessages> = {
  objectTooLarge: 'maxBytes의 4분의 1({{limit}}) 이하여야 합니다',
  nothingToCache: '이 라우트는 멤버의 HTTP 응답을 받지 않으므로 캐시할 것이 없습니다',
  sharedPages:
    '{{name}}의 `ttl` 규칙이 모든 경로에 적용되므로 쿠키로 로그인한 사용자가 다른 사용자의 페이지를 받을 수 있습니다. 개인 페이지에 `Cache-Control: private`이 없다면 공개 경로로 제한하세요.',
  bothQueryLists: 'query와 ignoreQuery 중 하나만 설정하세요',
  reversedRange: '범위 {{range}}의 끝이 시작보다 작습니다',
  warmingOff: '캐시 워밍이 꺼져 있으면 효과가 없습니다. warmObjects도 설정하세요',
  invalidPurge: '캐시 삭제 요청이 올바르지 않습니다.',
  purgeNeedsTarget: 'urls, prefixes, tags 중 하나 이상을 지정하거나 all: true만 지정하세요',
  innerWildcard: '호스트와 경로에서 *는 https://shop.example.com/images/*처럼 맨 끝에만 쓸 수 있습니다',
  invalidUrl: 'https://shop.example.com/a처럼 프래그먼트가 없는 http 또는 https URL이어야 합니다',
  invalidTag: '태그에는 쉼표와 공백을 제외한 ASCII 문자만 쓸 수 있습니다',
  tooManyPurges: '대기 중인 캐시 삭제가 너무 많습니다. 몇 초 후에 다시 시도하세요.',
  directoryPath: '/var/cache/haechi와 같은 절대 경로여야 합니다',
  directoryForbidden: '디스크 캐시의 디렉터리는 관리자만 변경할 수 있습니다.',
  diskUnavailable: '디스크 캐시를 사용할 수 없습니다: {{error}}',
  diskStalled: '캐시 디스크가 응답하지 않습니다',
  diskFull: '파일 시스템의 여유 공간이 minFreeBytes보다 적어 디스크 캐시에 저장하지 않습니다',
  purgedAll: '전체',
  purged: '총 {{count}}개: {{targets}}',
}
