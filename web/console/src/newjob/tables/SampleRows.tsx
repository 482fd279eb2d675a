import type { UseQueryResult } from '@tanstack/react-query'
import { FunnelIcon, OctagonXIcon } from 'lucide-react'
import { useState } from 'react'

import type { Guided, Problem } from '../../api/client'
import { Failure } from '../../components/Blank'
import { Choice } from '../../components/Choice'
import { Bones } from '../../job/Bones'
import { entryOf, type TableChoice } from './choices'
import type { TableSample } from './sample'
import { useText } from './text'

interface Props {
  job: Guided
  choice: TableChoice
  query: UseQueryResult<TableSample, Problem>
  /** Transforms of the job file apply too, which may mask any column. */
  isCustom: boolean
}

type Side = 'source' | 'result'

/** The first rows of a table, as the source has them or as the target receives them. */
export function SampleRows({ job, choice, query, isCustom }: Props) {
  const t = useText()
  const [side, setSide] = useState<Side>('result')
  const { data, error } = query
  const caption = side === 'source' ? t('asRead', { source: job.source }) : job.target && t('asReceived', { target: job.target })
  return (
    <section className="sample-rows">
      <div className="row">
        <h3>
          {t('sample')} <span className="dim">{caption}</span>
        </h3>
        <Choice
          label={t('show')}
          value={side}
          choose={setSide}
          options={[
            ['source', t('source')],
            ['result', t('result')],
          ]}
        />
      </div>
      {error && <Failure title={t('sampleFailed')} error={error} retry={() => void query.refetch()} />}
      {!error && !data && <Bones lines={3} />}
      {!error && data && <Rows sample={data} {...{ side, choice, isCustom }} />}
    </section>
  )
}

function Rows({ sample, side, choice, isCustom }: Pick<Props, 'choice' | 'isCustom'> & { sample: TableSample; side: Side }) {
  const t = useText()
  if (sample.problem) return <p className="dim">{sample.problem.field ? t('sampleInvalid') : sample.problem.message}</p>
  if (!sample.rows.length) return <p className="dim">{t('noRows')}</p>
  const columns = side === 'source' ? sample.source_columns : sample.result_columns
  const masked = side === 'source' ? [] : Object.keys(choice.masks ?? {}).map(name => entryOf(choice.rename, name) ?? name)
  // A row that is left out has only its source values, so it is named only by a column that no mask hides.
  const first = sample.source_columns[0] ?? ''
  const namesRows = !isCustom && columns.length > 1 && columns[0] === first && !entryOf(choice.masks, first)
  return (
    // eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- so that it can be scrolled with the keyboard
    <div className="table-wrap" tabIndex={0} role="region" aria-label={t('sample')}>
      <table className="compact">
        <thead translate="no">
          <tr>
            {columns.map(name => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {sample.rows.map((row, i) => {
            const cells = row[side]
            const name = namesRows ? row.source[0] : undefined
            if (!cells) return <LeftOut key={i} name={name} columns={columns.length} rejected={row.rejected} />
            return (
              <tr key={i} translate="no">
                {cells.map((value, n) => (
                  <td key={n} className={masked.includes(columns[n] ?? '') ? 'sample-masked' : undefined}>
                    <div title={value ?? undefined}>{value ?? 'NULL'}</div>
                  </td>
                ))}
              </tr>
            )
          })}
        </tbody>
      </table>
    </div>
  )
}

/** A row that the target does not receive. rejected is the reason, unless a filter leaves the row out. */
function LeftOut({ name, columns, rejected }: { name?: string | null; columns: number; rejected?: string }) {
  const t = useText()
  const Icon = rejected ? OctagonXIcon : FunnelIcon
  return (
    <tr className="sample-left-out">
      {name && (
        <td translate="no">
          <s>{name}</s>
        </td>
      )}
      <td colSpan={Math.max(1, name ? columns - 1 : columns)}>
        <span className={rejected && 'failed'}>
          <Icon className="i" aria-hidden />
          {rejected ? t('rejected', { reason: rejected }) : t('leftOut')}
        </span>
      </td>
    </tr>
  )
}
