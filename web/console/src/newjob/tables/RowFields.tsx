import { useId, useState } from 'react'

import { Field } from '../../components/Field'
import { isIncluded } from './choices'
import { type Editing, errorOf, keyOf, tintClass } from './editing'
import { FieldError } from './FieldError'
import { isLocalTime, periodFilter } from './period'
import type { TableSample } from './sample'
import { useText } from './text'

/** The condition for the rows to copy, and how many rows of the sample match it. */
export function FilterField({ editing, sample }: { editing: Editing; sample?: TableSample }) {
  const t = useText()
  const { choice, saved, change, isLocked, columns } = editing
  const error = errorOf(editing, 'where')
  const hint = () => {
    if (!choice.where) return t('whereHint')
    if (!sample?.read) return '\u00a0' // keeps the line, so that nothing moves while the sample loads
    return t(sample.complete ? 'matchesAll' : 'matchesFirst', { matched: sample.matched, read: sample.read })
  }
  return (
    <Field
      label={t('where')}
      className={`input shape-code ${tintClass(choice.where, saved.where)}`}
      spellCheck={false}
      placeholder={`${columns.at(-1)?.name ?? 'id'} IS NOT NULL`}
      readOnly={isLocked('where')}
      value={choice.where ?? ''}
      error={error}
      hint={!error && hint()}
      onChange={e => change({ ...choice, where: e.target.value.trimStart() })}
    />
  )
}

/** Begins a filter by the period of each run, which a backfill needs. Only the user knows the zone of local times. */
export function DateFilterButton({ editing: { choice, change, columns } }: { editing: Editing }) {
  const t = useText()
  const column = columns.find(({ type }) => type === 'date') ?? columns.find(({ type }) => type.startsWith('timestamp'))
  if (!column || choice.where || choice.cursor) return null
  const button = (label: string, inUtc: boolean) => (
    <div>
      <button type="button" className="show-fix" onClick={() => change({ ...choice, where: periodFilter(column, inUtc) })}>
        {label}
      </button>
    </div>
  )
  if (!isLocalTime(column.type)) return button(t('byPeriod'), false)
  return (
    <>
      {button(t('byLocalPeriod', { column: column.name }), false)}
      {button(t('byUtcPeriod', { column: column.name }), true)}
    </>
  )
}

/** The columns that identify a row: the primary key, or chosen ones. */
export function KeyField({ editing }: { editing: Editing }) {
  const t = useText()
  const id = useId()
  const { choice, saved, change, isLocked, columns, primaryKey } = editing
  const key = choice.key ?? []
  const [choosing, setChoosing] = useState(key.length > 0)
  const error = errorOf(editing, 'key')
  const chooseKind = (own: boolean) => {
    setChoosing(own)
    if (!own) change({ ...choice, key: undefined })
  }
  const toggle = (name: string, on: boolean) => change({ ...choice, key: on ? [...key, name] : key.filter(other => other !== name) })
  return (
    <div className="field">
      <label htmlFor={id}>{t('key')}</label>
      <select
        id={id}
        className={`input ${tintClass(key.join(), saved.key?.join())}`}
        disabled={isLocked('key')}
        aria-invalid={!!error}
        aria-describedby={error && `${id}-error`}
        value={choosing ? 'own' : ''}
        onChange={e => chooseKind(e.target.value === 'own')}
      >
        <option value="">{primaryKey.length ? t('keyPrimary', { columns: primaryKey.join(', ') }) : t('keyNone')}</option>
        <option value="own">{key.join(', ') || t('keyChoose')}</option>
      </select>
      {choosing && !isLocked('key') && (
        <div className="row" role="group" aria-label={t('keyColumns')}>
          {columns
            .filter(({ name }) => isIncluded(choice, name) || key.includes(name))
            .map(({ name }) => (
              <label key={name} className="check" translate="no">
                <input type="checkbox" checked={key.includes(name)} onChange={e => toggle(name, e.target.checked)} />
                <code>{name}</code>
              </label>
            ))}
        </div>
      )}
      <FieldError id={`${id}-error`} message={error} />
      {keyOf(editing).length > 0 && <span className="hint">{t('keyHint')}</span>}
    </div>
  )
}
