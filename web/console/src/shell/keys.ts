import { useEffect, useRef } from 'react'
import { useNavigate } from 'react-router'

import type { Access } from '../api/client'
import { keyedPages, pagesOf } from './pages'
import { doesOf } from './shortcuts'

const fields = 'input, textarea, select, [contenteditable]'

/** The keys that work on every page. */
export function useKeys(access: Access | undefined, does: { search: () => void; help: () => void }) {
  const navigate = useNavigate()
  const latest = useRef({ access, does })
  useEffect(() => {
    latest.current = { access, does }
  })
  useEffect(() => {
    let g = 0 // when g was pressed
    const press = (e: KeyboardEvent) => {
      const { access, does } = latest.current
      const writing = e.target instanceof Element && !!e.target.closest(fields)
      const action = doesOf(e, writing)
      if (action === 'searchAll') {
        e.preventDefault()
        does.search()
        return
      }
      if (writing || e.ctrlKey || e.metaKey || e.altKey || document.querySelector('[aria-modal="true"]')) return
      const page = pagesOf(keyedPages, access).find(p => p.key === e.key)
      if (page && Date.now() - g < 1000) void navigate(page.to)
      g = action === 'open' ? Date.now() : 0
      if (action === 'help') does.help()
      if (action === 'searchList') {
        e.preventDefault()
        const list = document.querySelector<HTMLElement>('[data-search]')
        if (list) list.focus()
        else does.search()
      }
    }
    document.addEventListener('keydown', press)
    return () => document.removeEventListener('keydown', press)
  }, [navigate])
}
