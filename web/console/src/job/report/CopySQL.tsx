import { CheckIcon, CopyIcon } from 'lucide-react'

import { useCopy } from '../../components/Command'
import { useText } from './text'

/** Copies a statement. The console never runs it. */
export function CopySQL({ statement }: { statement: string }) {
  const t = useText()
  const [copied, copy] = useCopy(statement)
  return (
    <button type="button" className="btn small" title={statement} onClick={copy}>
      {copied ? <CheckIcon className="i finished" aria-hidden /> : <CopyIcon className="i" aria-hidden />}
      <span>{t('copySQL')}</span>
    </button>
  )
}
