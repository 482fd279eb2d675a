import { TrashIcon } from 'lucide-react'
import { Link } from 'react-router'

import { Dialog } from '../components/Dialog'
import { Resume } from './Resume'
import type { Submission } from './submit'
import { useText } from './text'

/** Asks whether an edited job resumes, before a job deletes data, or after somebody else has started it. */
export function Confirm({ submission: { question, answer, cancel }, edited }: { submission: Submission; edited?: string }) {
  const t = useText()
  if (!question) return null
  if ('edited' in question) return <Resume edited={question.edited} decide={resume => answer({ resume })} cancel={cancel} />
  const deletes = 'deletes' in question
  const newer = deletes ? undefined : question.newer
  return (
    <Dialog
      title={deletes ? t('deletesTitle') : t('changedTitle')}
      opened
      close={cancel}
      actions={
        <>
          <button className="btn" onClick={cancel}>
            {deletes ? t('keep') : t('back')}
          </button>
          <button className={deletes ? 'btn destroy' : 'btn primary'} onClick={() => answer(deletes ? { deletes: true } : { anyway: true })}>
            {deletes ? t('submitDelete') : t('submitAnyway')}
          </button>
        </>
      }
    >
      {deletes ? (
        <>
          <p>{t(question.resume ? 'deletesNewText' : 'deletesText')}</p>
          <ul className="effects">
            {question.deletes.map(name => (
              <li key={name}>
                <TrashIcon className="i failed" aria-hidden />
                <code translate="no">{name}</code>
              </li>
            ))}
          </ul>
        </>
      ) : (
        <>
          <p>{question.changed}</p>
          {newer && edited && (
            <Link to={newer === edited ? `/jobs/${newer}#runs` : `/jobs/${newer}?compare=${edited}&section=config#runs`} target="_blank">
              {t('compare')}
            </Link>
          )}
        </>
      )}
    </Dialog>
  )
}
