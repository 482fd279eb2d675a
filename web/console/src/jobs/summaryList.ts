import { useLocation } from 'react-router'

import { useGet } from '../api/queries'
import { useFilters } from '../components/filters'

const names = ['q', 'show', 'trigger', 'label', 'connection', 'reads', 'writes', 'cause', 'pause', 'cursor'] as const

/** What the URL says about the list of jobs. */
export type SummaryFilters = Record<(typeof names)[number], string>

/** The filters that have a value. */
export const given = (filters: SummaryFilters) => Object.fromEntries(Object.entries(filters).filter(([, value]) => value))

/** The page of jobs that the URL asks for, kept up to date. On the tab of runs, it has only the totals and one job. */
export function useSummaries() {
  const [filters, change] = useFilters(names)
  const onRuns = useLocation().hash === '#runs'
  const query = onRuns ? { limit: '1' } : { ...given(filters), limit: '100' }
  const { data, error, refetch } = useGet('/job-summaries', { params: { query } }, { every: onRuns ? 10_000 : 2000 })
  return { data, error, refetch, filters, change }
}
