/** The API's types, for the console and the CLI. */
export type {
  ApplianceView,
  CaptureSummary,
  DiagnosticResult,
  SavedView,
  SettingsRestore,
  SettingsRestoreView,
  SystemSettings,
  SystemView,
  Tool,
} from '../../operations/system/schemas.ts'
