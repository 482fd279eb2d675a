import { useQueryClient, type UseQueryResult } from '@tanstack/react-query'
import { useEffect, useRef, useSyncExternalStore } from 'react'

import type { Graph, JobDetails, JobList, Nodes, Overview, Problem } from './client'
import { type Get, keyOf, useGet } from './queries'
import { type Connection, listen, streamNow, watchStream } from './stream'

/** Milliseconds between requests while there is no event stream. */
export const pollEvery = 5000

export type Topic = 'overview' | 'jobs?sort=-started' | 'nodes' | `job:${string}` | `graph:${string}`
type Data<T extends Topic> = T extends 'overview'
  ? Overview
  : T extends 'jobs?sort=-started'
    ? JobList
    : T extends 'nodes'
      ? Nodes
      : T extends `job:${string}`
        ? JobDetails
        : Graph

function operation(topic: Topic): [Get, object?] {
  if (topic === 'jobs?sort=-started') return ['/jobs', { params: { query: { sort: '-started' } } }]
  if (topic === 'overview' || topic === 'nodes') return [`/${topic}`]
  const [kind, job] = topic.split(':') as ['job' | 'graph', string]
  return [kind === 'job' ? '/jobs/{job}' : '/jobs/{job}/graph', { params: { path: { job } } }]
}

/** Whether the event stream is connected. */
export function useConnection(): Connection {
  return useSyncExternalStore(watchStream, streamNow.connection)
}

/** Seconds since the node was last heard, once it has missed three updates; 0 while values are fresh. */
export function useAge(): number {
  return useSyncExternalStore(watchStream, streamNow.age)
}

/** Calls back with each event of a topic, such as "logs:ID". */
export function useEvents(topic: string | undefined, call: (data: unknown, id: string) => void) {
  const latest = useRef(call)
  useEffect(() => {
    latest.current = call
  })
  useEffect(() => (topic ? listen(topic, (data, id) => latest.current(JSON.parse(data), id)) : undefined), [topic])
}

/** What a topic's GET answers, kept up to date by the event stream, or by polling while there is none. */
export function useLive<T extends Topic>(topic: T): UseQueryResult<Data<T>, Problem> {
  const [path, init] = operation(topic)
  const client = useQueryClient()
  useEvents(topic, data => {
    // The answer to a request that is under way may be older than this event, and no later event would correct it.
    const queryKey = keyOf(path, init)
    void client.cancelQueries({ queryKey, exact: true }).then(() => client.setQueryData(queryKey, data))
  })
  const every = useConnection() === 'live' ? false : pollEvery
  return useGet(path, init, { every }) as unknown as UseQueryResult<Data<T>, Problem>
}
