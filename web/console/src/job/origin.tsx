import type { Run } from '../api/client'
import { useText } from './text'

/** Returns the function that says who or what has started a run, or "" if that is unknown. */
export function useStarter() {
  const t = useText()
  return ({ client, submitted_by }: Pick<Run, 'client' | 'submitted_by'>) => {
    const byTrigger = client === 'schedule' || client === 'after' || client === 'backfill'
    return byTrigger ? t(`starter_${client}`) : submitted_by
  }
}

/** The values that a run got for its parameters. */
export function Parameters({ values = {} }: { values?: Record<string, string> }) {
  const pairs = Object.entries(values).map(([name, value]) => `${name} = ${value}`)
  if (!pairs.length) return null
  return (
    <code className="clip" translate="no" title={pairs.join('\n')}>
      {pairs.join(', ')}
    </code>
  )
}
