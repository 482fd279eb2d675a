import { CircleXIcon, PencilIcon, TriangleAlertIcon } from 'lucide-react'
import { useState } from 'react'

import type { Guided, TargetState } from '../api/client'
import { Status } from '../components/Status'
import { useFormat } from '../i18n/format'
import { Bones } from '../job/Bones'
import type { Drafted } from './draft'
import { asChosen, askedTargets, rowsOf, splitTarget, type TargetRow } from './targets'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  drafted: Drafted
  /** Each table can get a target name of its own. */
  renames: boolean
}

const firstRows = 200

/** The target of each table, and what is there now. */
export function TargetTable({ job, change, drafted, renames }: Props) {
  const t = useText()
  const [all, setAll] = useState(false)
  const { readiness, error } = drafted
  // The previous targets stay during a check, so that a name field keeps the focus.
  const [planned, setPlanned] = useState<TargetState[]>()
  if (readiness?.planned && readiness.targets !== planned) setPlanned(readiness.targets)
  const refused = !!error || readiness?.planned === false
  if (refused && !renames) return null
  const targets = refused ? askedTargets(job, planned) : planned && asChosen(planned, job)
  if (!targets) return <Bones lines={5} />
  const rows = rowsOf(targets, job.target)
  const rename = (table: string, target: string) => change({ columns: { ...job.columns, [table]: { ...job.columns?.[table], target } } })
  return (
    // eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the keyboard scrolls it
    <div className="table-wrap" tabIndex={0} role="region" aria-label={t('mapping')}>
      <table className="target-names" aria-busy={!readiness && !error}>
        <thead>
          <tr>
            <th>{t('sourceTable')}</th>
            <td className="target-arrow" />
            <th>{t('targetTable')}</th>
            <th className="wide" colSpan={2}>
              {t('inTarget', { target: job.target })}
            </th>
          </tr>
        </thead>
        <tbody>
          {(all ? rows : rows.slice(0, firstRows)).map(row => (
            <tr key={row.table}>
              <td className="name" translate="no">
                {row.source.replace(/^upload:[^/]*\//, '')}
              </td>
              <td className="target-arrow faint" aria-hidden>
                →
              </td>
              <td translate="no">{renames && job.tables.includes(row.table) ? <Rename job={job} row={row} rename={rename} /> : row.name}</td>
              <State row={row} />
            </tr>
          ))}
        </tbody>
      </table>
      {!all && rows.length > firstRows && (
        <button className="btn" onClick={() => setAll(true)}>
          {t('showAll', { count: rows.length })}
        </button>
      )}
    </div>
  )
}

/** The name applies when the field is left, because each new name is checked in the target. */
function Rename({ job, row, rename }: { job: Guided; row: TargetRow; rename: (table: string, target: string) => void }) {
  const t = useText()
  const [prefix, name] = splitTarget(job, row)
  const [typed, setTyped] = useState<{ over: string; text: string }>()
  if (typed && typed.over !== name) setTyped(undefined)
  const text = typed?.text ?? name
  const apply = () => {
    if (text !== name) rename(row.table, text.trim())
    if (!text.trim()) setTyped(undefined)
  }
  return (
    <label className="target-rename">
      <span>{prefix}</span>
      <input
        aria-label={t('targetOf', { table: row.source })}
        aria-invalid={row.sharedWith ? true : undefined}
        value={text}
        onChange={e => setTyped({ over: name, text: e.target.value })}
        onBlur={apply}
        onKeyDown={e => e.key === 'Enter' && apply()}
      />
      <PencilIcon className="i" aria-hidden />
    </label>
  )
}

function State({ row }: { row: TargetRow }) {
  const t = useText()
  const format = useFormat()
  if (row.sharedWith || row.grants) {
    return (
      <td colSpan={2}>
        <Status state="failed" icon={CircleXIcon}>
          {row.sharedWith ? t('sharedWith', { table: row.sharedWith }) : t('noPermission')}
        </Status>
      </td>
    )
  }
  const stricter = row.stricter ?? []
  return (
    <>
      <td className="wide">
        {row.state === 'missing' && <span className="dim">{t('willBeCreated')}</span>}
        {row.state === 'empty' && t('existsEmpty')}
        {row.state === 'has_rows' && (row.rows ? t('existsAbout', { count: row.rows, rows: format.compact(row.rows) }) : t('existsWithRows'))}
        {!row.state && <span className="faint">–</span>}
      </td>
      <td className="wide" title={stricter.join(', ')}>
        {stricter.length > 0 && (
          <Status state="waiting" icon={TriangleAlertIcon}>
            {t('stricter', { count: stricter.length })}
          </Status>
        )}
      </td>
    </>
  )
}
