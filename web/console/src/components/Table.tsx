import { useWindowVirtualizer } from '@tanstack/react-virtual'
import { ChevronDownIcon, ChevronUpIcon } from 'lucide-react'
import { memo, type ReactNode, useDeferredValue, useEffect, useLayoutEffect, useRef, useState } from 'react'

import { useText } from './text'

export interface Column<R> {
  id: string
  title: string
  /** Classes of its cells: right, nowrap, wide (hidden below 900 px), … */
  className?: string
  /** Only screen readers read its title. */
  untitled?: boolean
  /** In place of the title, such as a checkbox for all rows. */
  head?: ReactNode
  /** In pixels. If one column has a width, only those without share what is left. */
  width?: number
  /** The list can be sorted by this column; down: at first with the highest value on top. */
  sort?: boolean | 'down'
  /** Width of its placeholder while rows are loading. */
  bone?: number
  cell: (row: R) => ReactNode
}

interface Props<R> {
  label: string
  /** Must stay the same object as long as nothing changes. */
  columns: readonly Column<R>[]
  /** Undefined: still loading. */
  rows: readonly R[] | undefined
  id: (row: R) => string
  /** If more rows than these exist: how many. The others appear as placeholders. */
  total?: number
  /** Called with the first and last row on screen, also after rows were added, so that the missing ones can be loaded. */
  onView?: (first: number, last: number) => void
  /** The column by which rows are sorted; with - in front in descending order. */
  sort?: string
  onSort?: (sort: string) => void
  className?: string
  /** Instead of rows, if there are none. */
  empty?: ReactNode
}

/** From this many rows on, only those on screen are rendered. */
const many = 200
/** So many rows are added and removed at once: each change costs a layout of the table. */
const block = 10
/** So many rows fill a screen. They are rendered first, and the others of a short table after them. */
const screenful = 20
const bones = [70, 110, 90, 130, 60]

/** A table. It is rendered quickly however many rows it has. */
export function Table<R>({ label, columns, rows, id, total, onView, sort = '', onSort, className = '', empty }: Props<R>) {
  const t = useText()
  const body = useRef<HTMLTableSectionElement>(null)
  const count = Math.max(total ?? 0, rows?.length ?? 0)
  const virtual = count >= many
  const fixed = columns.some(c => c.width !== undefined)
  const { first, last, before, after } = useVisible(body, count, virtual)
  const view = useRef(onView)
  useEffect(() => {
    view.current = onView
  })
  const loaded = rows?.length
  useEffect(() => view.current?.(first, last), [first, last, loaded])

  const rendered = Math.max(screenful, useDeferredValue(count))
  const isPartial = !virtual && rendered < count
  const shown = []
  for (let i = first; rows && i <= (isPartial ? rendered - 1 : last); i++) {
    const row = rows[i]
    shown.push(row ? <Row key={id(row)} row={row} columns={columns} index={virtual ? i + 2 : undefined} /> : <Bones key={i} columns={columns} index={i} />)
  }
  return (
    // eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- so that it can be scrolled with the keyboard
    <div className={`table-wrap ${virtual && fixed ? 'long' : ''}`} tabIndex={0} role="region" aria-label={label}>
      <table className={`${className} ${fixed ? 'fixed' : ''}`} aria-rowcount={virtual ? count + 1 : undefined} aria-busy={!rows || isPartial}>
        <thead>
          <tr>
            {columns.map(c => (
              <Head key={c.id} column={c} sort={sort} onSort={onSort} />
            ))}
          </tr>
        </thead>
        <tbody ref={body}>
          {!rows && bones.map((_, i) => <Bones key={i} columns={columns} index={i} />)}
          {before > 0 && <tr className="gap" aria-hidden="true" style={{ height: before }} />}
          {shown}
          {after > 0 && <tr className="gap" aria-hidden="true" style={{ height: after }} />}
        </tbody>
      </table>
      {rows && !count && empty}
      {!rows && (
        <span className="sr" role="status">
          {t('loading')}
        </span>
      )}
    </div>
  )
}

function Head<R>({
  column: { id, title, untitled, head, className, width, sort: sorts },
  sort,
  onSort,
}: {
  column: Column<R>
  sort: string
  onSort?: (sort: string) => void
}) {
  const down = sort === `-${id}`
  const sorted = sort === id || down
  const Icon = down ? ChevronUpIcon : ChevronDownIcon
  return (
    <th className={className} style={width === undefined ? undefined : { width }} aria-sort={sorted ? (down ? 'descending' : 'ascending') : undefined}>
      {sorts && onSort ? (
        <button type="button" onClick={() => onSort(sort === id || (!sorted && sorts === 'down') ? `-${id}` : id)}>
          <span>{title}</span>
          {sorted && <Icon className="i" aria-hidden />}
        </button>
      ) : (
        (head ?? <span className={untitled ? 'sr' : undefined}>{title}</span>)
      )}
    </th>
  )
}

const Row = memo(function Row<R>({ row, columns, index }: { row: R; columns: readonly Column<R>[]; index?: number }) {
  return (
    <tr aria-rowindex={index}>
      {columns.map(c => (
        <td key={c.id} className={c.className}>
          {c.cell(row)}
        </td>
      ))}
    </tr>
  )
}) as <R>(props: { row: R; columns: readonly Column<R>[]; index?: number }) => ReactNode

function Bones<R>({ columns, index }: { columns: readonly Column<R>[]; index: number }) {
  return (
    <tr aria-hidden="true">
      {columns.map(c => (
        <td key={c.id} className={c.className}>
          <span className="bone" style={{ width: c.bone ?? bones[index % bones.length] }} />
        </td>
      ))}
    </tr>
  )
}

/** Which rows are on screen, and the height of those before and after them. */
function useVisible(body: React.RefObject<HTMLTableSectionElement | null>, count: number, virtual: boolean) {
  const [height, setHeight] = useState(40)
  const [top, setTop] = useState(0)
  const rows = useWindowVirtualizer({ count, estimateSize: () => height, overscan: 6, useFlushSync: false, scrollMargin: top, enabled: virtual })
  useLayoutEffect(() => {
    const measure = () => {
      const row = body.current?.querySelector<HTMLElement>('tr:not(.gap)')
      if (!virtual || !body.current || !row?.offsetHeight) return
      setTop(body.current.getBoundingClientRect().top + window.scrollY)
      setHeight(row.offsetHeight)
    }
    measure()
    addEventListener('resize', measure)
    return () => removeEventListener('resize', measure)
  }, [body, virtual, count])
  useLayoutEffect(() => rows.measure(), [rows, height])
  if (!virtual) return { first: 0, last: count - 1, before: 0, after: 0 }
  const items = rows.getVirtualItems()
  const first = Math.floor((items[0]?.index ?? 0) / block) * block
  const last = Math.min(count, Math.ceil(((items.at(-1)?.index ?? 39) + 1) / block) * block) - 1
  return { first, last, before: first * height, after: (count - 1 - last) * height }
}
