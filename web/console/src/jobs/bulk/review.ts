import { useQuery } from '@tanstack/react-query'

import { type BulkRequest, sendBulk } from './request'

/** What an action would do. It is read once, so that nothing changes between reading and confirming it. */
export function useReview(request: BulkRequest) {
  return useQuery({
    queryKey: ['review', request],
    queryFn: ({ signal }) => sendBulk({ ...request, dry_run: true }, signal),
    placeholderData: undefined,
    staleTime: 'static',
    gcTime: 0,
    retry: false,
  })
}
