/** Schemas of the monthly report. */
import { Type } from 'typebox'
import { ClosedObject, NonEmptyText } from '../../observe/schema-kit.ts'

export { type Figures, MonthReport } from './service/views.ts'

export const ReportQuery = ClosedObject({
  month: Type.Optional(NonEmptyText(16, 'Such as `2026-11`, or `last`. Left out: the current month.')),
  site: Type.Optional(NonEmptyText(260, 'A host name. Left out: all sites.')),
})
