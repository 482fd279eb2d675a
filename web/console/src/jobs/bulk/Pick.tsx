import { type KeyboardEvent, useContext } from 'react'

import { SelectionContext } from './selection'
import { useText } from './text'

/** Up and down go to the checkbox of the next job; with Shift, it is selected too. */
function move(e: KeyboardEvent<HTMLInputElement>) {
  const row = e.currentTarget.closest('tr')
  const to = e.key === 'ArrowDown' ? row?.nextElementSibling : e.key === 'ArrowUp' ? row?.previousElementSibling : undefined
  const next = to?.querySelector<HTMLInputElement>('.pick input')
  if (!next) return
  e.preventDefault()
  next.focus()
  if (e.shiftKey && !next.checked) next.click()
}

/** Selects a row of the list. */
export function Pick({ id, label }: { id: string; label: string }) {
  const { ids, pick } = useContext(SelectionContext)
  return (
    <input
      type="checkbox"
      aria-label={label}
      checked={ids.has(id)}
      onChange={e => pick(id, e.target.checked, (e.nativeEvent as MouseEvent).shiftKey)}
      onKeyDown={move}
    />
  )
}

/** Selects all jobs of the list. */
export function PickAll() {
  const t = useText()
  const { all, some, pickAll } = useContext(SelectionContext)
  return (
    <input
      type="checkbox"
      aria-label={t('selectAll')}
      checked={all}
      ref={box => {
        if (box) box.indeterminate = some && !all
      }}
      onChange={e => pickAll(e.target.checked)}
    />
  )
}
