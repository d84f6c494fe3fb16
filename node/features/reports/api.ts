/** The monthly report, as JSON and as CSV. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { invalidField, problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { disk } from '../../base/disk/disk.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { siteOf } from '../sites/exports.ts'
import { MonthReport, ReportQuery } from './api-schemas.ts'
import { csvOf } from './csv.ts'
import { reportsMessages } from './messages/en.ts'
import { ReportService } from './service/service.ts'
import { DiskFault } from './service/sheet-files.ts'
import { recentMonths } from './values.ts'

export function reportRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')

  /** Undefined: a problem has been sent. */
  async function reportFor(
    query: { readonly month?: string; readonly site?: string },
    reply: FastifyReply,
  ): Promise<MonthReport | undefined> {
    const months = recentMonths(Date.now())
    const month = query.month === 'last' ? months[1]! : (query.month ?? months[0]!)
    if (!months.includes(month)) {
      const message = reportsMessages.invalidMonth({ first: months.at(-1)!, last: months[0]! })
      return void invalidField(reply, message, '/query/month', message)
    }
    const host = query.site?.toLowerCase() ?? null
    // Reports are made one at a time, so the time limits of their reads would add up.
    await disk.probe(context.directory)
    try {
      const report = await context.services.get(ReportService).monthReport(month, host)
      if (host === null || report.sites.length > 0 || siteOf(context.state().active.expanded, host)) return report
      return void problem(reply, 'not-found', reportsMessages.unknownSite({ host }))
    } catch (error) {
      if (!(error instanceof DiskFault)) throw error
      return void problem(reply, 'not-ready', reportsMessages.unreadable({ cause: error.message }))
    }
  }

  routes.get(
    '/report',
    {
      access: 'viewer',
      summary: 'The availability, traffic, failovers and incidents of a month, by day and by site',
      querystring: ReportQuery,
      response: { 200: MonthReport },
    },
    async ({ query }, reply) => (await reportFor(query, reply)) ?? reply,
  )

  routes.get(
    '/report/export',
    {
      access: 'viewer',
      summary: 'The report of a month as CSV (RFC 4180)',
      querystring: ReportQuery,
      response: { 200: { type: 'string', description: 'text/csv' } },
    },
    async ({ query }, reply) => {
      const report = await reportFor(query, reply)
      if (report === undefined) return reply
      return reply
        .type('text/csv; charset=utf-8')
        .header('content-disposition', `attachment; filename="haechi-report-${report.month}.csv"`)
        .send(await inSlices(csvOf(report)))
    },
  )
}
