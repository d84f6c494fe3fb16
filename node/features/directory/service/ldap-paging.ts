/** A paged search (RFC 2696). Only an empty cookie ends it; the library's own paging also stops at an empty page. */
import {
  type Client,
  type Filter,
  PagedResultsControl,
  SearchRequest,
  type SearchResponse,
  StatusCodeParser,
} from 'ldapts'

const pageSize = 250

/** Private methods of the pinned library. Its public ones do not return the controls of a response. */
interface RawClient {
  _nextMessageId(): number
  _send(request: SearchRequest): Promise<SearchResponse | undefined>
}

/** The DNs of all matching entries. The client must be bound. The limits of the step end an endless search. */
export async function* searchDns(client: Client, baseDN: string, filter: Filter): AsyncGenerator<string> {
  const raw = client as unknown as RawClient
  let cookie: Buffer = Buffer.alloc(0)
  do {
    const controls = [new PagedResultsControl({ value: { size: pageSize, cookie } })]
    const messageId = raw['_nextMessageId']()
    const page = await raw['_send'](
      new SearchRequest({ messageId, baseDN, scope: 'sub', filter, attributes: ['1.1'], controls }),
    )
    if (page?.status !== 0) throw StatusCodeParser.parse(page)
    for (const { name } of page.searchEntries) yield name
    cookie = page.controls?.find((control) => control instanceof PagedResultsControl)?.value?.cookie ?? Buffer.alloc(0)
  } while (cookie.length > 0)
}
