/** Korean texts of the bandwidth limit. */
import type { en } from './en.ts'

export const ko: typeof en = {
  filters: { responseRate: { title: '대역폭 제한', note: '각 응답의 다운로드 속도를 제한합니다.' } },
  fields: {
    responseRate: {
      bytesPerSecond: ['초당 바이트', '응답 하나의 압축 후 크기 기준입니다.'],
      afterBytes: ['제한 시작 크기', '이 크기까지는 제한 없이 보냅니다.'],
    },
  },
}
