import type { RejectedCause, RejectedRow } from '../../api/client'
import { Time } from '../../components/Time'
import { faultyCell, idOf, keyText, textOf } from './cells'
import { useText } from './text'
import { placeOf, titleOf } from './wording'

interface Props {
  causes: readonly RejectedCause[]
  selected?: RejectedRow
  select: (row: RejectedRow) => void
  /** Lists more rows of each cause. Absent if no more can be listed. */
  showMore?: () => void
}

/** Rejected rows with their keys, below a heading for each cause. */
export function CauseTable({ causes, selected, select, showMore }: Props) {
  const t = useText()
  return (
    <table className="fixed" aria-label={t('rows')}>
      <thead>
        <tr>
          <th className="rejected-key">{t('key')}</th>
          <th>{t('value')}</th>
          <th className="right rejected-time">{t('time')}</th>
        </tr>
      </thead>
      {causes.map(cause => (
        <tbody key={cause.id}>
          <tr className="cause-row">
            <th colSpan={3} scope="rowgroup">
              {titleOf(t, cause)}{' '}
              <span className="dim">
                {placeOf(cause)
                  ? t.rich('rowsIn', { count: cause.count, place: <code translate="no">{placeOf(cause)}</code> })
                  : t('rowCount', { count: cause.count })}
              </span>
            </th>
          </tr>
          {cause.rows.map(row => (
            <Row key={idOf(row)} row={row} selected={row === selected} select={() => select(row)} />
          ))}
          {cause.count > cause.rows.length && <MoreRows count={cause.count - cause.rows.length} show={showMore} />}
        </tbody>
      ))}
    </table>
  )
}

function Row({ row, selected, select }: { row: RejectedRow; selected: boolean; select: () => void }) {
  const t = useText()
  const faulty = faultyCell(row)
  // The button is for the keyboard; its click reaches the row.
  return (
    <tr className={selected ? 'on' : undefined} onClick={select}>
      <td>
        <button type="button" className="rejected-link" aria-pressed={selected}>
          <code translate="no">{keyText(row) || t('noKey')}</code>
        </button>
      </td>
      <td>
        <code className="dim" translate="no">
          {faulty ? textOf(faulty) : row.text}
        </code>
      </td>
      <td className="dim right">
        <Time ms={row.at_ms} />
      </td>
    </tr>
  )
}

function MoreRows({ count, show }: { count: number; show?: () => void }) {
  const t = useText()
  return (
    <tr>
      <td colSpan={3} className="dim">
        {show ? (
          <button type="button" className="rejected-link" onClick={show}>
            {t('moreRows', { count })}
          </button>
        ) : (
          t('moreInDownload', { count })
        )}
      </td>
    </tr>
  )
}
