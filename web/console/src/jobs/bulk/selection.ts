import { createContext, useCallback, useEffect, useMemo, useRef, useState } from 'react'

type IDs = ReadonlySet<string>

/** The selection after a checkbox was changed; with an anchor, all rows from there get the same value. */
export function picked(ids: IDs, order: readonly string[], id: string, on: boolean, anchor?: string): IDs {
  const to = order.indexOf(id)
  const from = anchor === undefined ? to : order.indexOf(anchor)
  const range = from < 0 || to < 0 ? [id] : order.slice(Math.min(from, to), Math.max(from, to) + 1)
  const next = new Set(ids)
  for (const one of range) {
    if (on) next.add(one)
    else next.delete(one)
  }
  return next
}

/** What the checkboxes of the list need. */
export interface Selection {
  ids: IDs
  /** Whether all jobs of the list are selected, or some. */
  all: boolean
  some: boolean
  /** Selects a job or not; with range, also those between it and the last one that was clicked. */
  pick: (id: string, on: boolean, range: boolean) => void
  pickAll: (on: boolean) => void
}

/** Read by the checkboxes, so that the other cells of a row aren't rendered again. */
export const SelectionContext = createContext<Selection>({ ids: new Set(), all: false, some: false, pick: () => undefined, pickAll: () => undefined })

/** The selected jobs. Only those in the list count: nothing happens to a job that a filter hides. */
export function useSelection<R>(rows: readonly R[] | undefined, idOf: (row: R) => string): [Selection, R[]] {
  const [ids, setIDs] = useState<IDs>(new Set())
  const anchor = useRef<string>(undefined)
  const order = useRef<string[]>([])
  const jobs = useMemo(() => rows?.filter(job => ids.has(idOf(job))) ?? [], [rows, ids, idOf])
  const pick = useCallback((id: string, on: boolean, range: boolean) => {
    const from = range ? anchor.current : undefined
    anchor.current = id
    setIDs(now => picked(now, order.current, id, on, from))
  }, [])
  const pickAll = useCallback((on: boolean) => setIDs(new Set(on ? order.current : [])), [])
  const some = jobs.length > 0
  const all = some && jobs.length === rows?.length
  useEffect(() => {
    order.current = rows?.map(idOf) ?? []
  }, [rows, idOf])
  return [useMemo(() => ({ ids, all, some, pick, pickAll }), [ids, all, some, pick, pickAll]), jobs]
}
