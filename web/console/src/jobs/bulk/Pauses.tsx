import './bulk.css'

import { PauseIcon } from 'lucide-react'
import { useState } from 'react'
import { Link } from 'react-router'

import type { Answer } from '../../api/queries'
import { useFormat } from '../../i18n/format'
import { mayAct, useAccess } from '../../shell/access'
import { ActionDialog } from './ActionDialog'
import { useText } from './text'

/** The bulk pauses that still keep jobs paused, each with the action that undoes it. */
export function Pauses({ pauses }: { pauses: Answer<'/job-summaries'>['pauses'] }) {
  const t = useText()
  const format = useFormat()
  const may = mayAct(useAccess().data, 'operator')
  const [undo, setUndo] = useState<string>()
  return (
    <>
      {pauses.length > 0 && (
        <ul className="bulk-pauses" aria-label={t('pauses')}>
          {pauses.map(({ id, jobs, paused_by, paused_ms }) => (
            <li key={id}>
              <PauseIcon className="i" aria-hidden />
              <Link to={{ search: `pause=${id}` }}>
                {t(paused_by ? 'pausedBy' : 'pausedAt', { count: jobs, user: paused_by ?? '', time: format.time(paused_ms) })}
              </Link>
              {may && (
                <button className="btn small" onClick={() => setUndo(id)}>
                  {t('undoPause')}
                </button>
              )}
            </li>
          ))}
        </ul>
      )}
      {undo && <ActionDialog action="resume" undo={undo} close={() => setUndo(undefined)} />}
    </>
  )
}
