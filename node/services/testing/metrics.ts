/** For tests: the metrics of one service. */
import { Page } from '../../observe/metrics/metrics.ts'

export function metricsOf(service: { metrics(page: Page): void }): string {
  const page = new Page()
  service.metrics(page)
  return [...page.pieces()].join('')
}
