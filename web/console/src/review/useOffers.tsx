import type { Deletion } from './Deletions'
import { Columns } from './parts'
import { type ChangePlan, type Offer, offersOf } from './plan'
import { useText } from './text'

/** The deletions that a plan offers, in words. */
export function useOffers(plan: ChangePlan | undefined): Deletion[] {
  const t = useText()
  const describe = ({ id, target, column = '', unmasked, requested, ...offer }: Offer): Deletion => {
    const kind = offer.kind as 'rows' | 'column' | 'table'
    const ifKept = t(unmasked && kind !== 'column' ? 'keptUnmasked' : `kept_${kind}`)
    return {
      id,
      title: t.rich(`delete_${kind}`, { target, column: <Columns names={[column]} /> }),
      ifKept: requested ? t('withdrawn', { consequence: ifKept }) : ifKept,
      ifDeleted: t(`deleted_${kind}`),
      warns: unmasked || requested || kind === 'column',
    }
  }
  return offersOf(plan).map(describe)
}
