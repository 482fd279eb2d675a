import { Modal } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { type KeyboardEvent, useEffect, useRef, useState } from 'react'
import { Link } from 'react-router'

import { useGet } from '../api/queries'
import { useAccess } from './access'
import { balanced, placeOf, pluginOf } from './finds'
import { mainPages, manual, otherPages, pagesOf } from './pages'
import { useText } from './text'

/** How many results are on screen. */
const most = 12

interface Find {
  to: string
  title: string
  kind: 'page' | 'job' | 'saved' | 'node' | 'table' | 'connector' | 'option' | 'manual'
  /** What it is, if that says more than its kind. */
  as?: string
  /** What it belongs to. */
  in?: string
}

/** Finds pages, jobs, nodes, tables, connectors, options and sections of the manual: Ctrl K. */
export function Search({ opened, close }: { opened: boolean; close: () => void }) {
  const t = useText()
  return (
    <Modal.Root opened={opened} onClose={close} size={480} yOffset="14vh" transitionProps={{ duration: 0 }}>
      <Modal.Overlay className="scrim" />
      <Modal.Content classNames={{ content: 'dialog' }} aria-label={t('search')}>
        <Modal.Body className="palette">
          <Finds close={close} />
        </Modal.Body>
      </Modal.Content>
    </Modal.Root>
  )
}

function Finds({ close }: { close: () => void }) {
  const t = useText()
  const { data: access } = useAccess()
  const [text, setText] = useState('')
  const [asked] = useDebouncedValue(text.trim(), 150)
  const { data, error } = useGet('/search', { params: { query: { q: asked } } }, { enabled: asked !== '' })
  const box = useRef<HTMLDivElement>(null)
  // Sooner than the dialog does it, so that no letter typed right after Ctrl K gets into the page. It first notes where the focus was.
  useEffect(() => queueMicrotask(() => box.current?.querySelector('input')?.focus()), [])

  const pages: Find[] = pagesOf([...mainPages, ...otherPages, manual], access).map(p => ({ to: p.to, title: t(p.text), kind: 'page' }))
  const finds = [
    ...pages.filter(p => p.title.toLowerCase().includes(text.trim().toLowerCase())),
    ...(asked && text.trim() ? (data?.results ?? []) : []).flatMap((found): Find[] => {
      const to = placeOf(found)
      const plugin = pluginOf(found)
      if (!to) return []
      if (plugin && found.kind === 'connector') return [{ to, title: plugin.name, kind: 'connector', as: t(plugin.kind) }]
      return [{ to, title: found.title, kind: found.kind as Find['kind'], in: plugin ? t(`of_${plugin.kind}`, { name: plugin.name }) : found.in }]
    }),
  ]

  const move = (e: KeyboardEvent) => {
    const stops = [...(box.current?.querySelectorAll<HTMLElement>('input, a') ?? [])]
    const at = stops.indexOf(document.activeElement as HTMLElement)
    if (e.key === 'ArrowDown' || e.key === 'ArrowUp') {
      e.preventDefault()
      stops.at((at + (e.key === 'ArrowDown' ? 1 : -1)) % stops.length)?.focus()
    }
    if (e.key === 'Enter' && at === 0) stops[1]?.click()
  }
  return (
    // eslint-disable-next-line jsx-a11y/no-static-element-interactions -- the arrow keys move between the links
    <div ref={box} onKeyDown={move}>
      <input className="input" data-autofocus placeholder={t('searchHint')} aria-label={t('searchHint')} value={text} onChange={e => setText(e.target.value)} />
      <div className="finds" role="status">
        {balanced(finds, most).map(({ to, title, kind, as = t(kind), in: of }) => (
          <Link key={kind + to + title} to={to} onClick={close}>
            <span className="clip">{title}</span>
            <span>{of ? t('kindIn', { kind: as, of }) : as}</span>
          </Link>
        ))}
        {error ? <p className="dim">{t('searchFailed')}</p> : !finds.length && <p className="dim">{t('noMatches')}</p>}
      </div>
    </div>
  )
}
