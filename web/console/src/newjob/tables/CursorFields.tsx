import { useId } from 'react'

import { Field } from '../../components/Field'
import { OptionCards } from '../../components/OptionCards'
import { useFormat } from '../../i18n/format'
import { entryOf, updateTime } from './choices'
import { type Editing, errorOf, type SourceColumn } from './editing'
import { FieldError } from './FieldError'
import { useText } from './text'

/** In seconds. */
const usualOverlaps = [0, 600, 3600]

/** Whether each run of a batch job copies all rows, or those in which a column has grown. rows is the table's estimate. */
export function CursorFields({ editing, rows }: { editing: Editing; rows?: number }) {
  const t = useText()
  const format = useFormat()
  const id = useId()
  const { choice, change, columns, isLocked } = editing
  const candidates = columns.filter(({ name, cursor }) => name === choice.cursor || (cursor && !entryOf(choice.masks, name)))
  const column = columns.find(({ name }) => name === choice.cursor)
  const error = errorOf(editing, 'cursor')
  const locked = isLocked('cursor')
  const setCursor = (cursor?: string) => change({ ...choice, cursor, overlap: undefined }) // its unit depends on the column
  const changedHint = candidates.length ? t('changedRowsHint') : t('noCursor')
  return (
    <>
      <div className="field shape-runs">
        <span className="label">{t('eachRun')}</span>
        <OptionCards
          label={t('eachRun')}
          value={choice.cursor ? 'changed' : 'all'}
          choose={kind => setCursor(kind === 'changed' ? likelyCursor(candidates)?.name : undefined)}
          options={[
            {
              value: 'all',
              title: t('allRows'),
              consequence: rows === undefined ? t('allRowsHint') : t('allRowsAbout', { rows: format.axis(rows) }),
              disabled: locked,
            },
            {
              value: 'changed',
              title: t('changedRows'),
              consequence: locked ? t('locked') : changedHint,
              disabled: locked || !candidates.length,
            },
          ]}
        />
      </div>
      {choice.cursor && (
        <div className="shape-rows">
          <div className="field">
            <label htmlFor={id}>{t('cursor')}</label>
            <select
              id={id}
              className="input"
              disabled={locked}
              aria-invalid={!!error}
              aria-describedby={error && `${id}-error`}
              value={choice.cursor}
              onChange={e => setCursor(e.target.value)}
            >
              {candidates.map(({ name, indexed }) => (
                <option key={name} value={name}>
                  {indexed ? t('indexed', { column: name }) : name}
                </option>
              ))}
            </select>
            <FieldError id={`${id}-error`} message={error} />
            {!error && <span className="hint">{t('cursorHint')}</span>}
          </div>
          {column && column.cursor !== 'text' && <OverlapField editing={editing} isTime={column.cursor === 'time'} />}
        </div>
      )}
    </>
  )
}

/** The column to offer first: the time of the last update, any time, or the first one. */
function likelyCursor(candidates: readonly SourceColumn[]): SourceColumn | undefined {
  const times = candidates.filter(({ cursor }) => cursor === 'time')
  return times.find(({ name }) => updateTime.test(name)) ?? times.at(-1) ?? candidates[0]
}

function OverlapField({ editing: { choice, change, isLocked }, isTime }: { editing: Editing; isTime: boolean }) {
  const t = useText()
  const format = useFormat()
  const id = useId()
  const overlap = choice.overlap ?? 0
  const set = (text: string) => change({ ...choice, overlap: Number(text.replace(/\D/g, '').slice(0, 12)) })
  if (!isTime) {
    return (
      <Field
        label={t('overlap')}
        hint={t('overlapHint')}
        inputMode="numeric"
        readOnly={isLocked('overlap')}
        value={overlap}
        onChange={e => set(e.target.value)}
      />
    )
  }
  return (
    <div className="field">
      <label htmlFor={id}>{t('overlap')}</label>
      <select id={id} className="input" disabled={isLocked('overlap')} value={overlap} onChange={e => set(e.target.value)}>
        {[...new Set([...usualOverlaps, overlap])].map(seconds => (
          <option key={seconds} value={seconds}>
            {seconds ? format.duration(seconds * 1000) : t('overlapNone')}
          </option>
        ))}
      </select>
      <span className="hint">{t('overlapHint')}</span>
    </div>
  )
}
