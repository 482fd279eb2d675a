import { type KeyboardEvent, type ReactNode, useEffect, useId } from 'react'
import { useLocation, useNavigate } from 'react-router'

export interface Tab {
  /** Its name in the URL, after #. */
  id: string
  title: string
  badge?: ReactNode
  content: () => ReactNode
}

/** The parts of a page. The one that the URL names is open, or else initial, or the first. The arrow keys switch. */
export function Tabs({ label, tabs, initial }: { label: string; tabs: Tab[]; initial?: string }) {
  const id = useId()
  const place = useLocation()
  const navigate = useNavigate()
  const open = tabs.find(tab => `#${tab.id}` === place.hash) ?? tabs.find(tab => tab.id === initial) ?? tabs[0]
  const openID = `${id}-${open?.id}`
  useEffect(() => {
    // On a phone, the open tab may be beyond the edge. scrollIntoView would scroll the page, too.
    const tab = document.getElementById(openID)
    const list = tab?.parentElement
    if (tab && list) list.scrollLeft += Math.max(0, tab.getBoundingClientRect().right - list.getBoundingClientRect().right)
  }, [openID])
  if (!open) return null
  const unnamed = initial ? undefined : tabs[0]
  const choose = (tab: Tab) =>
    void navigate({ search: '', hash: tab === unnamed ? '' : tab.id }, { replace: true, preventScrollReset: true })
  const press = (e: KeyboardEvent<HTMLElement>) => {
    const at = tabs.indexOf(open)
    const next = { ArrowLeft: tabs.at(at - 1), ArrowRight: tabs[(at + 1) % tabs.length], Home: tabs[0], End: tabs.at(-1) }[e.key]
    if (!next) return
    e.preventDefault()
    choose(next)
    document.getElementById(`${id}-${next.id}`)?.focus()
  }
  return (
    <>
      <div className="tabs" role="tablist" aria-label={label}>
        {tabs.map(tab => (
          <button
            key={tab.id}
            id={`${id}-${tab.id}`}
            role="tab"
            aria-selected={tab === open}
            aria-controls={tab === open ? `${id}-panel` : undefined}
            tabIndex={tab === open ? 0 : -1}
            onClick={() => choose(tab)}
            onKeyDown={press}
          >
            <span>{tab.title}</span>
            {tab.badge}
          </button>
        ))}
      </div>
      <section className="tab-page" role="tabpanel" id={`${id}-panel`} aria-labelledby={`${id}-${open.id}`} key={open.id}>
        {open.content()}
      </section>
    </>
  )
}
