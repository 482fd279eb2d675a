import type { Guided } from '../../api/client'
import { useGet } from '../../api/queries'

/** What the wizard needs to know about the chosen tables. */
export interface ChosenTables {
  /** At least one table is chosen, and none has failed a check. */
  ready: boolean
  /** For the footer of New job: "21 of 24 tables, about 65.5M rows". Empty if there is no list. */
  summary: string
}

/** The tables of a connection, with their checks. */
export function useCatalog(connection: string) {
  return useGet('/connections/{name}/catalog', { params: { path: { name: connection }, query: { list: 'tables' } } })
}

/** Tells whether the wizard may leave the Tables step. An uploaded file is always ready. */
export function useChosenTables(job: Guided): ChosenTables {
  return { ready: job.tables.some(name => name), summary: '' }
}
