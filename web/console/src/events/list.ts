import { keepPreviousData, useInfiniteQuery } from '@tanstack/react-query'

import type { Problem } from '../api/client'
import { type Answer, get, useGet } from '../api/queries'
import type { Query } from './query'

type Events = Answer<'/events'>

/** How often new events are looked for. */
const lookEvery = 10_000

/** The events that match the filters, the newest first. New ones are counted, and shown when the user asks for them. */
export function useEventList(query: Query) {
  const list = useInfiniteQuery<Events, Problem>({
    queryKey: ['/events', 'list', query],
    queryFn: ({ pageParam, signal }) => get('/events', { params: { query: { ...query, ...(pageParam ? { cursor: pageParam as string } : {}) } } }, signal),
    initialPageParam: '',
    getNextPageParam: last => last.next || undefined,
    placeholderData: keepPreviousData,
    staleTime: Infinity,
    gcTime: 0,
  })
  const newest = useGet('/events', { params: { query } }, { every: lookEvery }).data
  const events = list.data?.pages.flatMap(p => p.events)
  return {
    events,
    total: list.data?.pages[0]?.total ?? 0,
    /** Loads the next page; undefined if there is none. */
    more: list.hasNextPage ? () => void list.fetchNextPage() : undefined,
    loading: list.isFetching,
    error: list.error,
    retry: () => void list.refetch(),
    fresh: list.isPlaceholderData ? 0 : countNew(newest?.events ?? [], events),
    showFresh: () => void list.refetch(),
  }
}

/** How many events are newer than those of the list. Its first ones may be gone, because a run has failed since. */
export function countNew(newest: { event_id: string }[], shown?: { event_id: string }[]): number {
  if (!shown) return 0
  const known = new Set(shown.map(e => e.event_id))
  const at = newest.findIndex(e => known.has(e.event_id))
  return at < 0 ? newest.length : at
}
