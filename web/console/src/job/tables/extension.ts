import { api, type CatalogTable, type Guided, type JobFile, type Route } from '../../api/client'
import { get } from '../../api/queries'
import { withTables } from './names'

/** The tables that a saved job could also read. */
export interface Extension extends Offered {
  version: number
  /** The tables that it reads, as its plan names them. */
  read: ReadonlySet<string>
}

interface Offered {
  tables: readonly CatalogTable[]
  /** The list is incomplete. */
  more: boolean
  /** Returns the job's file with further tables. */
  fileWith: (tables: readonly string[]) => JobFile | Promise<JobFile>
}

/** The routes of each source and sink of a file. There are none if the file cannot be planned. */
async function flowsOf(file: JobFile): Promise<Route[][]> {
  const { data } = await api.POST('/editor/check', { body: file })
  return data?.plan?.flows.map(flow => flow.routes) ?? []
}

async function byChoices(job: Guided, base: JobFile): Promise<Offered> {
  const params = { path: { name: job.source }, query: { list: 'tables' } }
  const { tables, more } = await get('/connections/{name}/catalog', { params })
  const fileWith = async (added: readonly string[]) => {
    const { data } = await api.POST('/editor/draft', { body: { ...job, tables: [...job.tables, ...added], base } })
    return { ...base, text: data?.text ?? base.text }
  }
  return { tables: tables.filter(table => !job.tables.includes(table.name)), more, fileWith }
}

/** For a file that Edit job cannot open, such as one with its own login. Returns undefined if it does not list its tables. */
async function byList(base: JobFile): Promise<Offered | undefined> {
  if (!withTables(base.text, [])) return undefined
  const { data } = await api.POST('/editor/connection', { body: { ...base, kind: 'source', block: 0 } })
  const fileWith = (added: readonly string[]) => ({ ...base, text: withTables(base.text, added) ?? base.text })
  return { tables: data?.tables.map(name => ({ name })) ?? [], more: !!data?.more, fileWith }
}

/** Finds the tables that can be added to a saved job. Returns null if only the editor can add any. */
export async function extensionOf(name: string): Promise<Extension | null> {
  const { text, format, version } = await get('/saved-jobs/{name}', { params: { path: { name } } })
  const base = { text, format, saved: name }
  const [{ data: reopened }, flows] = await Promise.all([api.POST('/editor/choices', { body: base }), flowsOf(base)])
  const choices = reopened?.locked?.includes('tables') ? undefined : reopened?.job
  const offered = await (choices ? byChoices(choices, base) : byList(base))
  if (!offered) return null
  const read = new Set(flows.flat().map(route => route.read))
  const paths = [...read].map(path => `.${path}`)
  const isNew = (table: CatalogTable) => !!choices || !paths.some(path => path.endsWith(`.${table.name}`))
  return { ...offered, version, read, tables: offered.tables.filter(isNew) }
}

/** Returns the route of a table, other than those in read, that would share its target with another table. */
export async function sharedRoute(file: JobFile, read: ReadonlySet<string>): Promise<Route | undefined> {
  for (const routes of await flowsOf(file)) {
    const isShared = (route: Route) => !!route.target && routes.some(other => other !== route && other.target === route.target)
    const shared = routes.find(route => !read.has(route.read) && isShared(route))
    if (shared) return shared
  }
  return undefined
}
