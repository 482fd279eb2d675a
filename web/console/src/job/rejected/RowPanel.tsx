import { RotateCcwIcon } from 'lucide-react'

import { useChange } from '../../api/change'
import type { RejectedCause, RejectedRow } from '../../api/client'
import { Command } from '../../components/Command'
import { Refusal } from '../../components/FormDialog'
import { faultyCell, keyText, textOf } from './cells'
import { type RowsChange, useRetry } from './RowsDialog'
import { useText } from './text'
import { adviceFor, canRetry, messageOf, placeOf } from './wording'

interface Props {
  row: RejectedRow
  cause: RejectedCause
  ask: (change: RowsChange) => void
}

const changes: Record<string, 'insert' | 'update' | 'delete'> = {
  INSERT: 'insert',
  UPDATE_BEFORE: 'update',
  UPDATE_AFTER: 'update',
  DELETE: 'delete',
}

/** A rejected row: the target's error, its values, and a fix. */
export function RowPanel({ row, cause, ask }: Props) {
  const t = useText()
  const retry = useRetry()
  const { run, busy, error } = useChange()
  const job = row.job_id ?? ''
  const selection = { ids: [row.id], all_runs: false }
  const change = changes[row.change ?? '']
  return (
    <section className="panel one-row" id="selected-row" aria-label={t('selected')}>
      <header>
        <h3 translate="no">{[placeOf({ table: row.table }), keyText(row)].filter(Boolean).join(', ') || t('selected')}</h3>
        {change && <span className="dim">{t(change)}</span>}
      </header>
      <div className="body">
        <p className="rejected-message" translate="no">
          {messageOf(row)}
        </p>
        <Values row={row} />
        <div className="rejected-fix">
          <h4>{t('fix')}</h4>
          <p>{row.statement ? t('runThis', { count: cause.count }) : adviceFor(t, cause)}</p>
          {row.statement && <Command text={row.statement} />}
        </div>
        <Refusal error={error} />
        <div className="row">
          {canRetry(cause) && (
            <button type="button" className="btn" aria-disabled={busy} onClick={() => void run(() => retry(job, selection))}>
              <RotateCcwIcon className="i" aria-hidden />
              <span>{t('retryRow')}</span>
            </button>
          )}
          <button type="button" className="btn quiet" onClick={() => ask({ action: 'discard', job, selection, count: 1 })}>
            {t('discardRow')}
          </button>
        </div>
      </div>
    </section>
  )
}

function Values({ row }: { row: RejectedRow }) {
  if (!row.cells) {
    return (
      <p className="rejected-cells" translate="no">
        {row.text}
      </p>
    )
  }
  const faulty = faultyCell(row)
  return (
    <dl className="rejected-cells" translate="no">
      {row.cells.map(cell => (
        <div key={cell.column} className={cell === faulty ? 'rejected-cell' : undefined}>
          <dt>{cell.column}</dt>
          <dd>{textOf(cell)}</dd>
        </div>
      ))}
    </dl>
  )
}
