import { CheckIcon, EyeOffIcon, MinusIcon, PencilIcon, RotateCcwIcon } from 'lucide-react'

import { ChangeRow, Detail, type Look } from './ChangeTable'
import { Columns } from './parts'
import { droppedBy, isApproved, type SchemaChange } from './schema'
import { useText } from './text'

type StepKind = 'added' | 'dropped' | 'renamed' | 'retyped' | 'key_changed' | 'unique_dropped'

const looks = {
  approved: { icon: CheckIcon, className: 'canceled' },
  ignored: { icon: EyeOffIcon, className: 'canceled' },
  copied_again: { icon: RotateCcwIcon, className: 'verb' },
  columnKept: { icon: MinusIcon, className: 'verb' },
  columnDropped: { icon: MinusIcon, className: 'verb' },
  altered: { icon: PencilIcon, className: 'verb' },
} satisfies Record<string, Look>

interface Props {
  change: SchemaChange
  /** The name to show for its table. */
  name: string
  /** The user has chosen to drop its dropped columns in the target. */
  drops: boolean
  /** The change was ignored, and the user has chosen to apply it after all. */
  revived: boolean
  toggleRevived: () => void
}

function kindOf({ change, drops, revived }: Props): keyof typeof looks {
  if (isApproved(change)) return 'approved'
  if (change.decision === 'ignore' && !revived) return 'ignored'
  if (change.copies_again) return 'copied_again'
  if (change.steps.length > droppedBy(change).length) return 'altered'
  return drops ? 'columnDropped' : 'columnKept'
}

/** The schema change of one table, with what its approval does. */
export function SchemaRow(props: Props) {
  const t = useText()
  const { change, name, revived, toggleRevived } = props
  const kind = kindOf(props)
  const exposes = change.masked && change.steps.some(step => step.kind === 'added' || step.kind === 'renamed')
  const dropEffect = change.erases_dropped ? 'erases' : 'getsNull'
  const copies = change.copies_again && kind !== 'ignored'
  return (
    <ChangeRow look={looks[kind]} change={t(kind)} subject={name} rows={copies ? t('allRows') : undefined}>
      {change.steps.map((step, i) => (
        <div key={i}>
          {t.rich(`step_${step.kind as StepKind}`, {
            column: <Columns names={[step.column]} />,
            oldName: <Columns names={[step.old_name ?? '']} />,
            type: step.type,
            oldType: step.old_type,
          })}
        </div>
      ))}
      {droppedBy(change).length > 0 && <Detail warns={change.erases_dropped}>{t(dropEffect)}</Detail>}
      {change.blocked && !isApproved(change) && <Detail warns>{t('blocked')}</Detail>}
      {exposes && <Detail warns>{t('exposes')}</Detail>}
      {change.leaves_gaps && <Detail warns>{t('leavesGaps')}</Detail>}
      {change.misses_deletes && <Detail warns>{t('missesDeletes')}</Detail>}
      {change.decision === 'ignore' && (
        <label className="check">
          <input type="checkbox" checked={revived} onChange={toggleRevived} />
          {t('revive', { table: name })}
        </label>
      )}
    </ChangeRow>
  )
}
