/** What a feature contributes to the console. This is part of the first load, so all large parts are loaders. */
import type { ComponentType, ReactNode } from 'react'
import type { Icon } from '@tabler/icons-react'
import type {
  AnyDocument,
  ConfigurationDocument,
  ExpandedDocument,
  Listener,
  Pool,
  RouteTestView,
} from '../../../node/api/contract/types.ts'
import type { Labels, Language } from '../words/words.ts'

type Site = NonNullable<ConfigurationDocument['sites']>[number]

export interface ConsoleFeature {
  /** Its catalogs, in the namespace that is named after the feature. They load with its first page or slot. */
  readonly words?: { readonly [L in Language]: () => Promise<Readonly<Record<L, object>>> }
  /** Texts that the core's pages show without loading the feature, by their key in the core's catalog. */
  readonly labels?: Labels
  /** Modules with its Korean server messages. Each export is named after its message area. */
  readonly serverKo?: () => readonly Promise<object>[]
  readonly pages?: readonly FeaturePage[]
  /** Its panel on the Overview. It counts toward the first load, so its texts are `labels`. */
  readonly overview?: () => Promise<ComponentType>
  /** Its tab of Edge filters. It needs the label `nav.NAME`, the text `note` and the slot `edge:NAME`. */
  readonly edgeView?: {
    readonly name: string
    readonly order: number
    readonly terms: string
    readonly help: string
    /** The sidebar lists Edge filters when a listener or route has one of these fields. */
    readonly fields: readonly string[]
    readonly noteValues?: () => object
  }
  /** Its settings and tools, for Ctrl+K. Pages and tabs are found without an entry here. */
  readonly topics?: readonly Topic[]
  /** Its objects, for Ctrl+K. They are loaded when the palette opens. */
  readonly objects?: () => Promise<readonly PaletteLink[]>
  /** Recognizes a text that is pasted into Ctrl+K, such as an id. The link becomes the first result. */
  readonly recognize?: (query: string) => PaletteLink | undefined
  readonly slots?: { readonly [Name in keyof Slots]?: () => Promise<Slots[Name]> }
  /** For each of its top-level sections of the document, the page that edits it. */
  readonly places?: Readonly<Record<string, string>>
  /** Its fields that name a pool or a listener. A rename updates them, and a pool that they name cannot be removed. */
  readonly references?: { readonly [List in 'pools' | 'listeners']?: (document: AnyDocument) => Reference[] }
  /** Its form that publishes a site, with a query. The Overview and the setup link to it as `nav.publish`. */
  readonly publishHref?: string
  /** Certificates that it will put into the store. A listener can select them before they exist. */
  readonly certificateNames?: (document: ExpandedDocument) => readonly string[]
}

/** It gets the stored document, without the listeners, routes and pools of sites. */
export type SidebarRule = 'always' | ((document: ConfigurationDocument) => boolean)

interface FeaturePage {
  /** The label is `nav.WORD`. */
  readonly word: string
  readonly href: string
  readonly icon: Icon
  /** The `href` of the navigation entry that it follows. */
  readonly after: string
  /**
   * When the sidebar lists it; otherwise the More page does. Left out: when the document has one of the sections in the
   * feature's `places`. The feature's text `pageSummary` describes it on the More page. A new cluster's sidebar
   * may have at most 15 entries.
   */
  readonly inSidebar?: SidebarRule
  /** Ctrl+K synonyms of both languages, in lower case and separated by spaces. */
  readonly terms: string
  /** Its page of the manual: the path below docs/ without `.md`, optionally with an anchor. */
  readonly help: string
  /** The list of listeners shows this page as the target of listeners with this protocol. */
  readonly protocol?: Listener['protocol']
  readonly load: () => Promise<ComponentType>
  /** The page of one item, at `HREF/:name`. It waits for its `slots`, and has the list's `help` by default. */
  readonly detail?: {
    readonly load: () => Promise<ComponentType>
    readonly slots?: readonly (keyof Slots)[]
    readonly help?: string
  }
}

export interface Topic {
  readonly label: readonly [en: string, ko: string]
  /**
   * `PAGE#SECTION/SUBSECTION`, with the `testId` of each section. In the page, `:pool`, `:listener` and `:site` stand for
   * any such object, and `:http`, `:https` and `:tcp` for a listener whose protocol begins with that word.
   */
  readonly href: string
  readonly terms: string
}

export interface PaletteLink {
  readonly label: string
  /** The key of a text in `labels` that says what it is. */
  readonly kind: string
  readonly href: string
  readonly icon: Icon
}

export interface Reference {
  readonly pointer: string
  /** The pool or listener that the field names. */
  readonly name: string
  /** For a reference that stands for many fields: renames all of them. */
  readonly rename?: (document: ConfigurationDocument, next: string) => ConfigurationDocument
  /** The object that has the field. `label` is the key of a text with `{{name}}`. */
  readonly user?: { readonly name: string; readonly label: string; readonly administratorOnly: boolean }
}

/** The parts of the core's pages that features fill, in the alphabetical order of the features. */
export interface Slots {
  /** On the Listeners page, above and below the shared filter settings. */
  readonly filterResources: ComponentType<{ readonly document: ExpandedDocument }>
  readonly listeners: ComponentType<{ readonly document: ExpandedDocument }>
  /** Below the edge filters of a listener, a route, a site or a site's path. */
  readonly afterFilters: ComponentType<FilterOwner>
  /** Above the route tester's result. */
  readonly routeTest: ComponentType<TestedRequest>
  readonly dnsListener: ComponentType<ListenerPart>
  /** In the heading of a listener's TLS panel, and above its fields. */
  readonly tlsActions: ComponentType<{ readonly listener: string }>
  readonly tlsNotes: ComponentType<{ readonly names: readonly string[] }>
  readonly pool: ComponentType<{ readonly pool: Pool; readonly pointer: string }>
  /** Above the members of a pool. */
  readonly poolStatus: ComponentType<{ readonly pool: Pool }>
  /** Among the fields that verify a pool's members. */
  readonly poolTls: ComponentType<Edited<NonNullable<Pool['tls']>>>
  readonly poolChart: ComponentType<{ readonly pool: string; readonly zoom: (fromMs: number, untilMs: number) => void }>
  /** On the page of an applied site, below its traffic. */
  readonly site: ComponentType<{ readonly host: string }>
  readonly certificates: ComponentType
  /** At the end of the Backup and the Nodes page. */
  readonly backup: ComponentType
  readonly nodes: ComponentType
  /** At the end of the Alarms page. */
  readonly alarms: ComponentType
  /** At the end of the Logs page. */
  readonly logs: ComponentType
  /** Actions in a row of the refused clients. The list does not refresh while an action reports that it is busy. */
  readonly clientActions: ComponentType<{
    readonly client: string
    readonly listener: string
    readonly onBusy: (isBusy: boolean) => void
  }>
  readonly [view: `edge:${string}`]: ComponentType
  readonly forms: FilterForms
  readonly discovery: DiscoveryType
  /** A kind of uploaded file. Its texts are the feature's `file`: `title`, `purpose`, `formats` and `contents`. */
  readonly fileKind: { readonly name: string; readonly administratorOnly: boolean }
}

/** The props of a section of the listener's form. `set` changes the draft; `field` is the key for undo. */
export interface ListenerPart {
  readonly listener: Listener
  readonly pointer: string
  readonly set: (field: string, change: (listener: Listener) => Listener) => void
}

export interface FilterOwner {
  readonly owner: Listener | Listener['routes'][number] | Site | NonNullable<Site['paths']>[number]
  readonly pointer: string
  /** Undefined removes the field. */
  readonly onChange: (field: string, value: unknown) => void
}

export interface TestedRequest {
  /** The body of `POST /route-test`, without the document. */
  readonly request: object
  /** Undefined while there is no result. */
  readonly view: RouteTestView | undefined
}

/** Forms built from the field metadata. Their texts are the feature's `filters`, `shared`, `fields` and `choices`. */
export interface FilterForms {
  /** By field name. `order` follows node/features/filters.ts. Fields other than `main` are folded. */
  readonly filters: Readonly<Record<string, { readonly order: number; readonly main: readonly string[] }>>
  /** By filter: the values that replace the schema's defaults when it is first turned on. */
  readonly initial?: Readonly<Record<string, Readonly<Record<string, unknown>>>>
  /** Top-level sections of the document that the Listeners page shows under the shared filter settings. */
  readonly shared?: readonly string[]
  /** Its actions of a route, by field name. */
  readonly actions?: readonly string[]
  /** Its other fields of a listener or route, which it shows in the slot `afterFilters`. */
  readonly fields?: readonly string[]
  /** For lists whose entries have too many fields for columns: those to show for an entry, in a grid. */
  readonly entryFields?: (entry: Readonly<Record<string, unknown>>) => readonly string[]
  /** Its conditions in the `match` of a route. */
  readonly match?: readonly string[]
  /** Replaces the control that the metadata implies, by the name of the field. */
  readonly controls?: Readonly<Record<string, ComponentType<ControlProps>>>
  /** In a row of a table, setting the first field of a pair removes the second. */
  readonly alternatives?: Readonly<Record<string, string>>
}

export interface ControlProps {
  readonly pointer: string
  readonly label: string
  readonly hint: string
  readonly inTable: boolean
  readonly value: unknown
  /** Undefined removes the field. */
  readonly onChange: (value: unknown) => void
}

export type Discovery = NonNullable<ConfigurationDocument['discovery']>
export type Source = NonNullable<Pool['discover']>[number]
export type ConnectionType = Exclude<Source['type'], 'registration'>

/** A value in a form. `onChange` gets the JSON pointer of what changed as the undo key; empty for a separate step. */
export interface Edited<T> {
  readonly pointer: string
  readonly value: T
  readonly onChange: (field: string, value: T) => void
}

/** The fields of any type of connection. */
export type Connection = Discovery['consul'][number] & Discovery['kubernetes'][number]

/** A service registry. The feature is named after `type`, and its catalog has `urlHint` and `tokenHint`. */
export interface DiscoveryType {
  readonly type: ConnectionType
  readonly title: string
  readonly exampleUrl: string
  readonly newSource: Pick<Source, 'name'> & Partial<Source>
  /** Both place their own fields around those of the core, which they get as props. */
  readonly ConnectionFields: ComponentType<Edited<Connection> & { readonly tls: ReactNode }>
  readonly SourceFields: ComponentType<Edited<Source> & { readonly service: ReactNode; readonly members: ReactNode }>
}
