import { useQueries, useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'

import type { Catalog, Guided, Problem } from '../../api/client'
import { get, keyOf } from '../../api/queries'
import { useFormat } from '../../i18n/format'
import { choiceOf, listTables, mergesTables, sharingTarget } from './choices'
import { renamedAmongNew, withPickedUp } from './newTables'
import { sampleQuery } from './sample'
import { useText } from './text'

/** What the wizard needs to know about the chosen tables. */
export interface ChosenTables {
  /** At least one table is chosen, and none has failed a check. */
  ready: boolean
  /** For the footer: "21 of 24 tables, about 65.5M rows", or why the tables are not ready. Empty if there is no list. */
  summary: string
}

const catalogPath = '/connections/{name}/catalog'

/** Whether a source is an uploaded file, which has no catalog. */
export const isUpload = (source: string) => source.startsWith('upload:')

/** What a connection offers: with list its tables and their checks, with table the columns of that one. */
export function useCatalog(connection: string, query: { list?: string; table?: string } = { list: 'tables' }) {
  const init = { params: { path: { name: connection }, query } }
  return useQuery<Catalog, Problem>({
    queryKey: keyOf(catalogPath, init),
    queryFn: ({ signal }) => get(catalogPath, init, signal),
    enabled: !!connection && !isUpload(connection),
    placeholderData: undefined, // the tables of another connection must not be chosen
    staleTime: 10_000,
    refetchOnWindowFocus: false,
  })
}

/** Tells whether the wizard may leave the Tables step. An uploaded file is always ready. */
export function useChosenTables(job: Guided): ChosenTables {
  const t = useText()
  const format = useFormat()
  const catalog = useCatalog(job.source).data
  const tables = useMemo(() => listTables(catalog?.tables ?? [], job.tables), [catalog, job.tables])
  // The panel reads the samples. Observing them keeps their problems when another table is opened.
  const shaped = Object.keys(job.columns ?? {})
  const samples = useQueries({ queries: shaped.map(table => ({ ...sampleQuery(job, table, choiceOf(job, table)), enabled: false })) })
  const invalid = new Set(shaped.filter((_, i) => samples[i]?.data?.problem))

  if (!catalog?.tables.length) return { ready: isUpload(job.source) || job.tables.some(name => name), summary: '' }
  const names = new Set(withPickedUp(job, catalog).tables)
  const chosen = tables.filter(table => names.has(table.name))
  const blocked = chosen.find(table => table.problem?.blocks)
  if (blocked) return { ready: false, summary: t('blockedBy', { table: blocked.label }) }
  const wrong = chosen.find(table => invalid.has(table.name) || sharingTarget(job, tables, table))
  if (wrong) return { ready: false, summary: t('invalidIn', { table: wrong.label }) }
  if (renamedAmongNew(job)) return { ready: false, summary: t('invalidIn', { table: t('newTables') }) }

  const ready = chosen.length > 0 && !mergesTables(job)
  const counts = { chosen: chosen.length, count: tables.length }
  const isEstimated = chosen.length > 0 && chosen.every(table => table.estimated_rows !== undefined)
  if (!isEstimated) return { ready, summary: t('summary', counts) }
  const rows = chosen.reduce((sum, table) => sum + (table.estimated_rows ?? 0), 0)
  return { ready, summary: t('summaryWithRows', { ...counts, rows: format.axis(rows) }) }
}
