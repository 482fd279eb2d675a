import { useFormat } from '../i18n/format'
import { Detail } from './ChangeTable'
import { Columns } from './parts'
import type { TableChange } from './plan'
import { useText } from './text'

type Aspect = 'source' | 'target' | 'key' | 'masks' | 'filter' | 'columns' | 'types' | 'transform' | 'cursor'

interface Props {
  table: TableChange
  streaming: boolean
}

/** What happens to a table, and why. */
export function TableEffect({ table, streaming }: Props) {
  const t = useText()
  const format = useFormat()
  const targets = format.list(table.targets)
  switch (table.reason_code) {
    case 'continues':
    case 'full_copy':
    case 'returns':
    case 'becomes_mirror':
      return t(table.reason_code)
    case 'began_earlier':
    case 'target_behind':
      return (
        <>
          {t(table.reason_code)}
          <Detail warns>{t('forgetToCopy')}</Detail>
        </>
      )
    case 'added':
      return (
        <>
          {t(streaming ? 'addedStreaming' : 'addedBatch')}
          <Detail>{t('writtenTo', { targets })}</Detail>
        </>
      )
    case 'removed':
      return (
        <>
          {t('targetKept')}
          <Detail>{t('noLongerUpdated', { targets })}</Detail>
        </>
      )
  }
  const aspects = format.list((table.reasons ?? []).map(aspect => t(`aspect_${aspect as Aspect}`)))
  return (
    <>
      {t('changed', { aspects })}
      <Differences table={table} />
      {table.mirror_deletes && <Detail warns>{t('mirrorDeletes', { targets })}</Detail>}
      {table.obstacle && <Obstacle table={table} streaming={streaming} />}
    </>
  )
}

function Differences({ table }: { table: TableChange }) {
  const t = useText()
  const format = useFormat()
  const { masked_columns: masked, added_columns: added, removed_columns: removed, new_targets, old_targets } = table
  return (
    <Detail>
      {masked && <>{t.rich('masked', { columns: <Columns names={masked} /> })} </>}
      {table.unmasked_columns && <>{t.rich('unmasked', { columns: <Columns names={table.unmasked_columns} /> })} </>}
      {added && <>{t.rich('nowWritten', { columns: <Columns names={added} /> })} </>}
      {removed && <>{t.rich('notWritten', { columns: <Columns names={removed} /> })} </>}
      {new_targets && <>{t('writtenTo', { targets: format.list(new_targets) })} </>}
      {old_targets && <>{t('oldTargetsKept', { targets: format.list(old_targets) })} </>}
      {table.reason_code === 'changed_full_copy' && t('everyRunCopies')}
    </Detail>
  )
}

/** Why a changed table is not copied again, and what the user can do about that. */
function Obstacle({ table, streaming }: Props) {
  const t = useText()
  const format = useFormat()
  if (table.obstacle === 'cannot_reread') {
    return (
      <>
        <Detail warns>{t('cannotReread')}</Detail>
        <Detail>{t(streaming ? 'emptyAndStartOver' : 'forgetToCopy')}</Detail>
      </>
    )
  }
  const targets = format.list(table.append_only ?? [])
  if (table.reason_code === 'duplicates') {
    return (
      <>
        <Detail warns>{t('nextRunDuplicates', { targets })}</Detail>
        <Detail>{t('newTargetOrEmpty')}</Detail>
      </>
    )
  }
  const count = table.duplicated_rows
  return (
    <>
      <Detail warns>
        {count === undefined ? t('wouldDuplicate', { targets }) : t('wouldDuplicateRows', { targets, count })}{' '}
        {t(table.reason_code === 'cursor_would_duplicate' ? 'runsFail' : 'rowsStay')}
      </Detail>
      <Detail>{t(streaming ? 'newTargetOrStartOver' : 'newTargetOrForget')}</Detail>
    </>
  )
}
