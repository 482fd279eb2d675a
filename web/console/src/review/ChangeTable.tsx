import './review.css'

import type { LucideIcon } from 'lucide-react'
import type { ReactNode } from 'react'

import { useText } from './text'

interface TableProps {
  /** The title of the second column. Default: Table. */
  subject?: string
  /** Below the table. */
  more?: ReactNode
  children: ReactNode
}

/** The table of a plan. Its children are ChangeRows. */
export function ChangeTable({ subject, more, children }: TableProps) {
  const t = useText()
  return (
    // eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the keyboard scrolls it
    <div className="table-wrap" tabIndex={0} role="region" aria-label={t('byTable')}>
      <table className="change-plan">
        <thead>
          <tr>
            <th>{t('change')}</th>
            <th>{subject ?? t('table')}</th>
            <th>{t('whatHappens')}</th>
            <th className="right">{t('rowsToCopy')}</th>
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
      {more && <p className="pager">{more}</p>}
    </div>
  )
}

/** How the kind of a change looks. className is a status, or `verb` for a change that needs no attention. */
export interface Look {
  icon: LucideIcon
  className: string
}

interface RowProps {
  look: Look
  change: string
  /** A table's name, or an element in its place. */
  subject: ReactNode
  /** The rows to copy, if there are any. */
  rows?: string
  children: ReactNode
}

/** What happens to one table. */
export function ChangeRow({ look: { icon: Icon, className }, change, subject, rows, children }: RowProps) {
  return (
    <tr>
      <td className="nowrap">
        <span className={`status ${className}`}>
          <Icon className="i" aria-hidden />
          {change}
        </span>
      </td>
      <td className="nowrap">
        {typeof subject === 'string' ? (
          <span className="name" translate="no" title={subject}>
            {subject}
          </span>
        ) : (
          subject
        )}
      </td>
      <td>{children}</td>
      <td className="right nowrap">{rows ?? <span className="faint">–</span>}</td>
    </tr>
  )
}

/** A further line of a ChangeRow. */
export function Detail({ warns, children }: { warns?: boolean; children: ReactNode }) {
  return <span className={warns ? 'subline waiting' : 'subline dim'}>{children}</span>
}
