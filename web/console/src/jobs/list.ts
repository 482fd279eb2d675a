import { useInfiniteQuery } from '@tanstack/react-query'
import { useEffect, useMemo, useState } from 'react'

import type { Job, JobList, Problem } from '../api/client'
import { useLive } from '../api/live'
import { get, useGet } from '../api/queries'

const perPage = 200
/** The event stream has this many jobs. */
const streamed = 50

/** The order of the list unless the user chooses another. */
export const newestFirst = '-started'

export type Filters = Record<'state' | 'q' | 'mode' | 'connector' | 'user' | 'since' | 'sort', string>

/** The jobs that match, loaded as they are scrolled to. Their values change, but their order doesn't until refresh is called. */
export function useJobs(filters: Filters) {
  const given = Object.fromEntries(Object.entries(filters).filter(([, value]) => value))
  const plain = !Object.keys(given).length
  const query = { sort: newestFirst, ...given }
  const [shown, setShown] = useState(0) // the page on screen
  const [lastRow, setLastRow] = useState(0) // on screen

  const list = useInfiniteQuery<JobList, Problem, { pages: JobList[]; pageParams: unknown[] }, unknown[], string>({
    queryKey: ['/jobs', 'list', query],
    queryFn: ({ pageParam, signal }) => get('/jobs', { params: { query: { ...query, limit: String(perPage), cursor: pageParam || undefined } } }, signal),
    initialPageParam: '',
    getNextPageParam: page => page.next || undefined,
  })
  const pages = list.data?.pages

  // New values: from the event stream where it has them, else of the page on screen.
  const live = useLive(`jobs?sort=${newestFirst}`)
  const newer = (live.data?.total ?? 0) - (pages?.[0]?.total ?? 0)
  const beyond = lastRow + newer >= streamed // the stream lacks jobs on screen
  const polled = useGet(
    '/jobs',
    { params: { query: { ...query, limit: String(perPage), cursor: pages?.[shown - 1]?.next || undefined } } },
    { enabled: !!pages && (!plain || beyond), every: 5000 },
  )
  const now = plain ? live : polled

  const rows = useMemo(() => {
    const fresh = new Map<string, Job>()
    for (const source of [live, polled]) {
      if (source.dataUpdatedAt > list.dataUpdatedAt) source.data?.jobs.forEach(job => fresh.set(job.job_id, job))
    }
    return pages?.flatMap(page => page.jobs).map(job => fresh.get(job.job_id) ?? job)
    // eslint-disable-next-line react-hooks/exhaustive-deps -- only the data of these queries matters
  }, [pages, live.data, polled.data, list.dataUpdatedAt])

  const latest = now.data && !now.isPlaceholderData && now.dataUpdatedAt > list.dataUpdatedAt ? now.data : pages?.[0]
  const total = pages?.[0]?.total ?? 0
  const added = pages ? Math.max(0, (latest?.total ?? 0) - total) : 0
  const { refetch } = list
  useEffect(() => {
    if (!total && added) void refetch() // there is no order that could change
  }, [total, added, refetch])
  return {
    rows: list.isPlaceholderData ? undefined : rows,
    total,
    latest,
    /** Jobs that were submitted since the list was loaded. */
    added,
    error: list.error,
    refresh: () => void refetch(),
    onView: (first: number, last: number) => {
      setShown(Math.floor(first / perPage))
      setLastRow(last)
      if (list.hasNextPage && !list.isFetchingNextPage && last > (rows?.length ?? 0) - perPage / 2) void list.fetchNextPage()
    },
  }
}
