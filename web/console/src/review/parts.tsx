import './review.css'

import type { LucideIcon } from 'lucide-react'
import { Fragment, type ReactNode, useState } from 'react'

import { useText } from './text'

/** One line of an `effects` list. */
export function Effect({ icon: Icon, children }: { icon: LucideIcon; children: ReactNode }) {
  return (
    <li>
      <Icon className="i" aria-hidden />
      <span>{children}</span>
    </li>
  )
}

/** Names of columns. */
export function Columns({ names }: { names: readonly string[] }) {
  return names.map((name, i) => (
    <Fragment key={name}>
      {i > 0 && ', '}
      <code translate="no">{name}</code>
    </Fragment>
  ))
}

/** Something that the user should know before deciding. */
export function Warning({ icon: Icon, title, children }: { icon: LucideIcon; title: ReactNode; children?: ReactNode }) {
  return (
    <div className="note waiting" role="status">
      <Icon className="i" aria-hidden />
      <div>
        <b>{title}</b>
        {children}
      </div>
    </div>
  )
}

/** The content of a plan beside its side panel. */
export function PlanColumns({ side, children }: { side: ReactNode; children: ReactNode }) {
  return (
    <div className="plan-cols">
      <div className="stack">{children}</div>
      <div className="plan-side">{side}</div>
    </div>
  )
}

const firstRows = 50

/** The first items of a list, and the button that shows the others, if there are any. */
export function useFirst<T>(items: readonly T[]): [shown: readonly T[], more: ReactNode] {
  const t = useText()
  const [all, showAll] = useState(false)
  if (items.length <= firstRows) return [items, undefined]
  const more = (
    <button type="button" className="btn small" aria-expanded={all} onClick={() => showAll(!all)}>
      {all ? t('showFewer') : t('showAll', { count: items.length })}
    </button>
  )
  return [all ? items : items.slice(0, firstRows), more]
}
