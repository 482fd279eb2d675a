import { useMemo, useRef, useState } from 'react'

import type { JobSummary } from '../../api/client'
import { get } from '../../api/queries'
import type { components } from '../../api/schema'
import { notifyUntilClosed } from '../../components/Notice'
import { idOf } from '../summary'
import { picked, type Selection } from './selection'

/** What is known of a selected job, which may be on another page. */
export type Match = components['schemas']['JobMatch']

type Chosen = ReadonlyMap<string, Match>

const none: Chosen = new Map()

const ofRows = (rows: readonly JobSummary[]): Chosen => new Map(rows.map(job => [idOf(job), { name: job.name, trigger: job.saved?.trigger }]))

/** The key is idOf the job's row. */
const ofMatches = (matches: readonly Match[]): Chosen => new Map(matches.map(job => [job.trigger ? job.name : `${job.name} ${job.first_job_id}`, job]))

/**
 * The selected jobs of the list with these filters. Only the user changes them: they stay selected when they move to another page or
 * stop matching, and no job that matches later joins them.
 */
export function useJobSelection(rows: readonly JobSummary[] | undefined, total: number, filters: Record<string, string>) {
  const list = JSON.stringify(filters)
  const [state, setState] = useState({ list, chosen: none, loading: false })
  if (state.list !== list) setState({ list, chosen: none, loading: false })
  const anchor = useRef<string>(undefined)
  const { chosen, loading } = state
  const selection = useMemo((): Selection => {
    const shown = ofRows(rows ?? [])
    const ids = new Set(chosen.keys())
    const choose = (next: Chosen) => setState({ list, chosen: next, loading: false })
    const loadAll = async () => {
      const waiting = { list, chosen, loading: true }
      const settle = (next: Chosen) => setState(now => (now === waiting ? { list, chosen: next, loading: false } : now))
      setState(waiting)
      try {
        const query = { ...(JSON.parse(list) as object), limit: '1', matches: 'true' }
        settle(ofMatches((await get('/job-summaries', { params: { query } })).matches ?? []))
      } catch (failed) {
        settle(chosen)
        notifyUntilClosed((failed as Error).message)
      }
    }
    return {
      ids,
      some: chosen.size > 0,
      all: loading || (chosen.size >= total && shown.size > 0 && [...shown.keys()].every(id => ids.has(id))),
      pick: (id, on, range) => {
        const next = picked(ids, [...shown.keys()], id, on, range ? anchor.current : undefined)
        anchor.current = id
        choose(new Map([...chosen, ...shown].filter(([key]) => next.has(key))))
      },
      pickAll: on => (on && total > shown.size ? void loadAll() : choose(on ? shown : none)),
    }
  }, [rows, total, list, chosen, loading])
  const drop = (names: readonly string[]) => {
    const gone = new Set(names)
    setState(now => ({ ...now, chosen: new Map([...now.chosen].filter(([id]) => !gone.has(id))) }))
  }
  return { selection, selected: [...chosen.values()], drop }
}
