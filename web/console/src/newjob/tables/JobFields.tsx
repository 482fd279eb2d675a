import { type ReactNode, useId, useState } from 'react'

import type { Guided } from '../../api/client'
import { Field } from '../../components/Field'
import { choiceOf, type ListedTable, mergesTables, patternName, sameNames } from './choices'
import { FieldError } from './FieldError'
import { renamedAmongNew } from './newTables'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  tables: readonly ListedTable[]
  /** The schema or folder of the targets, if it is known. */
  prefix: string
  /** The fields that only the editor can change. */
  locked: readonly string[]
  isSaved: boolean
  offersNewTables: boolean
  /** Further fields. */
  children?: ReactNode
}

const policies = ['apply', 'ask', 'ignore'] as const

/** What applies to all tables. In a new job, the pattern of target names and the policy for schema changes are folded until they are changed. */
export function JobFields({ job, change, tables, prefix, locked, isSaved, offersNewTables, children }: Props) {
  const t = useText()
  const id = useId()
  const policy = policies.find(name => name === (job.schema_changes || (isSaved ? '' : 'ask')))
  const namesLocked = locked.includes('table_names')
  const policyLocked = locked.includes('schema_changes')
  const [startsOpen] = useState(isSaved || !!job.table_names || policy !== 'ask')
  const renamed = renamedAmongNew(job)

  const namesHint = () => {
    if (namesLocked) return t('locked')
    const chosen = new Set(job.tables)
    const example = prefix && tables.find(table => chosen.has(table.name) && !choiceOf(job, table.name).target)
    return example ? t('namesExample', { source: example.label, target: prefix + patternName(job, example) }) : t('namesHint')
  }
  const policyHint = policy ? t(`${policy}_hint`) : t('noPolicy')

  return (
    <div className="shape-options">
      {offersNewTables && (
        <div className="field">
          <label className="check">
            <input type="checkbox" checked={!!job.new_tables} onChange={e => change({ new_tables: e.target.checked })} />
            {t('newTables')}
          </label>
          <FieldError id={`${id}-new`} message={renamed && t('newTablesRenamed', { table: renamed })} />
          {job.new_tables && !renamed && <span className="hint">{t('newTablesHint')}</span>}
        </div>
      )}
      {children}
      <details className="shape-more" open={startsOpen}>
        <summary>{t('namesAndPolicy')}</summary>
        <div className="shape-fields">
          <Field
            label={t('names')}
            className="input shape-code"
            spellCheck={false}
            placeholder={sameNames}
            value={job.table_names ?? sameNames}
            readOnly={namesLocked}
            error={mergesTables(job) && t('namesInvalid')}
            hint={!mergesTables(job) && namesHint()}
            onChange={e => change({ table_names: e.target.value === sameNames ? undefined : e.target.value })}
          />
          <div className="field">
            <span className="label" id={id}>
              {t('policy')}
            </span>
            <div className="seg fill" role="group" aria-labelledby={id}>
              {policies.map(name => (
                <button key={name} type="button" aria-pressed={name === policy} disabled={policyLocked} onClick={() => change({ schema_changes: name })}>
                  {t(name)}
                </button>
              ))}
            </div>
            <span className="hint">{policyLocked ? t('locked') : policyHint}</span>
          </div>
        </div>
      </details>
    </div>
  )
}
