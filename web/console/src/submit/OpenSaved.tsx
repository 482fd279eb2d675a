import { useQuery } from '@tanstack/react-query'
import { useEffect } from 'react'
import { useNavigate } from 'react-router'

import type { Problem, SavedDetails } from '../api/client'
import { alwaysNew, get } from '../api/queries'
import { Failure } from '../components/Blank'
import { edit, type Format } from './draft'
import { useText } from './text'

/** Opens the current file of a saved job in the editor. */
export function OpenSaved({ name }: { name: string }) {
  const t = useText()
  const navigate = useNavigate()
  const { data, error, refetch } = useQuery<SavedDetails, Problem>({ queryKey: ['edit', name], queryFn: () => get('/saved-jobs/{name}', { params: { path: { name } } }), ...alwaysNew })
  useEffect(() => {
    if (!data) return
    edit({ text: data.text, format: data.format as Format, variables: {}, saved: { name, version: data.version } })
    void navigate('/submit', { replace: true })
  }, [data, name, navigate])
  return (
    <>
      <h1 className="sr">{t('title')}</h1>
      {error ? <Failure title={t('openFailed')} error={error} retry={() => void refetch()} /> : <span className="bone" style={{ width: 240 }} />}
    </>
  )
}
