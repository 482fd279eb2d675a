import { OctagonXIcon } from 'lucide-react'

import type { Problem } from '../api/client'
import type { Place } from '../editor/marks'
import { useText } from './text'

interface Props {
  problem: Problem
  /** Shows the place in the query. */
  go?: () => void
  /** The place, if it is known. */
  place?: Place
}

/** Why a query failed. */
export function Trouble({ problem, place, go }: Props) {
  const t = useText()
  return (
    <div className="query-problem" role="alert">
      <OctagonXIcon className="i failed" aria-hidden />
      <div>
        <b>{problem.unreachable ? t('unreachable') : problem.body.code === 'result_too_large' ? t('tooLarge') : problem.message}</b>
        {place && <p>{t('place', { line: place.line, column: place.column })}</p>}
      </div>
      {place && go && (
        <button className="btn small" onClick={go}>
          {t('goToPlace')}
        </button>
      )}
    </div>
  )
}
