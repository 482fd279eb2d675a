import './headline.css'

import { CircleCheckIcon, TriangleAlertIcon } from 'lucide-react'
import type { ReactNode } from 'react'

interface Props {
  title: string
  /** Sentences below the title. */
  details: readonly string[]
  /** Nothing needs attention. */
  fine?: boolean
  /** Buttons. */
  children?: ReactNode
}

/** The first line of a tab: what is going on, and what can be done. */
export function Headline({ title, details, fine, children }: Props) {
  return (
    <div className="list-bar tab-headline">
      <div className="verdict">
        {fine ? <CircleCheckIcon className="i finished" aria-hidden /> : <TriangleAlertIcon className="i" aria-hidden />}
        <div>
          <h2>{title}</h2>
          <p>{details.join(' ')}</p>
        </div>
      </div>
      <div className="row">{children}</div>
    </div>
  )
}
