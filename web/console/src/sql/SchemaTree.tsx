import { SearchIcon } from 'lucide-react'
import { Fragment, type KeyboardEvent, type SyntheticEvent, useId, useState } from 'react'

import type { SQLSchema } from '../api/client'
import { Empty } from '../components/Blank'
import { inGroups } from './groups'
import { search } from './search'
import { useText } from './text'
import { ViewItem } from './ViewItem'

/** The views with their columns, in groups. A click on a name inserts it into the query. One Tab stop, arrow keys inside. */
export function SchemaTree({ schema, insert }: { schema: SQLSchema; insert: (name: string) => void }) {
  const t = useText()
  const [text, setText] = useState('')
  const [open, setOpen] = useState<ReadonlySet<string>>(new Set())
  const [last, setLast] = useState('') // had the focus
  const [tip, setTip] = useState<{ of: string; text: string; top: number; left: number }>()
  const id = useId()
  const found = search(schema.views, text).map(({ view, columns }) => ({ view, columns: columns ?? (open.has(view.name) ? view.columns : undefined) }))
  const groups = inGroups(found, schema.groups)
  const names = groups.flatMap(group => group.items).flatMap(({ view, columns = [] }) => [view.name, ...columns.map(column => `${view.name}.${column.name}`)])
  const stop = names.includes(last) ? last : names[0]
  const toggle = (name: string) =>
    setOpen(now => {
      const next = new Set(now)
      if (!next.delete(name)) next.add(name)
      return next
    })
  const point = (e: SyntheticEvent) => {
    const item = e.target instanceof Element ? e.target.closest<HTMLElement>('[data-doc]') : null
    const { name = '', doc } = item?.dataset ?? {}
    const box = item?.getBoundingClientRect()
    setTip(box && doc ? { of: name, text: doc, top: box.top, left: box.right } : undefined)
    if (e.type === 'focus') setLast(name)
  }
  const hide = () => setTip(undefined)
  return (
    <div>
      <div className="search">
        <SearchIcon className="i" aria-hidden />
        <input
          className="input"
          data-search
          placeholder={t('searchSchema')}
          aria-label={t('searchSchemaLabel')}
          value={text}
          onChange={e => setText(e.target.value)}
        />
      </div>
      {/* eslint-disable-next-line jsx-a11y/no-static-element-interactions -- the arrow keys move between its buttons */}
      <div data-rove onPointerOver={point} onPointerLeave={hide} onFocus={point} onBlur={hide} onKeyDown={e => (e.key === 'Escape' ? hide() : move(e))}>
        {groups.map(({ title, items }) => (
          <Fragment key={title}>
            <p className="view-group" id={id + title}>
              {t(title)}
            </p>
            <ul className="views" aria-labelledby={id + title}>
              {items.map(({ view, columns }) => (
                <ViewItem key={view.name} view={view} columns={columns} toggle={toggle} insert={insert} stop={stop} tip={tip && { of: tip.of, id }} />
              ))}
            </ul>
          </Fragment>
        ))}
      </div>
      {!found.length && <Empty title={t('noMatches')} />}
      {tip && (
        <div className="doc" role="tooltip" id={id} style={{ top: tip.top, left: tip.left }}>
          {tip.text}
        </div>
      )}
    </div>
  )
}

/** Up and down go from name to name. Right opens a view, then goes to its insert button; left goes back and closes it. */
function move(e: KeyboardEvent<HTMLElement>) {
  const buttons = [...e.currentTarget.querySelectorAll<HTMLElement>('button:not(.put)')]
  const on = document.activeElement
  const inserts = !!on?.matches('.put')
  const at = buttons.indexOf((inserts ? on?.previousElementSibling : on) as HTMLElement)
  const name = buttons[at]
  if (!name) return
  const expanded = name.getAttribute('aria-expanded')
  const next: Record<string, () => Element | null | undefined> = {
    ArrowDown: () => buttons[at + 1],
    ArrowUp: () => buttons[at - 1],
    Home: () => buttons[0],
    End: () => buttons.at(-1),
    ArrowRight: () => (expanded === 'false' ? void name.click() : expanded && name.nextElementSibling) || undefined,
    ArrowLeft: () => (inserts ? name : expanded === 'true' ? void name.click() : buttons.slice(0, at).findLast(button => button.ariaExpanded)),
  }
  const go = next[e.key]
  if (!go) return
  e.preventDefault()
  const to = go()
  if (to instanceof HTMLElement) to.focus()
}
