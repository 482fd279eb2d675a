import type { TableChoice } from './choices'
import { useText } from './text'

/** Returns the function that sums up a choice: "7 columns, 3 masks, filter". prefix is the target's schema or folder. */
export function useSummary(): (choice: TableChoice, prefix: string) => string {
  const t = useText()
  return (choice, prefix) => {
    const counted = (key: 'onlyColumns' | 'leftOutColumns' | 'masks' | 'renames' | 'types', entries: object = {}) => {
      const count = Object.keys(entries).length
      return count > 0 && t(key, { count })
    }
    const parts = [
      choice.target && t('toTarget', { target: prefix + choice.target }),
      choice.cursor && t('changedRows'),
      counted('onlyColumns', choice.include),
      counted('leftOutColumns', choice.exclude),
      counted('masks', choice.masks),
      counted('renames', choice.rename),
      counted('types', choice.types),
      choice.where && t('filter'),
      choice.key?.length && t('ownKey'),
    ]
    return parts.filter(Boolean).join(t('separator'))
  }
}
