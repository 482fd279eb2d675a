import { useQuery } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { useNavigate, useParams } from 'react-router'

import { api, type Problem, type Reopened, type SavedDetails } from '../api/client'
import { alwaysNew, get } from '../api/queries'
import { Failure } from '../components/Blank'
import { Bones } from '../job/Bones'
import { savedPath } from '../saved/saved'
import { Page } from '../shell/Page'
import { edit, type Format } from '../submit/draft'
import { EditJob } from './EditJob'
import { ForOperators } from './Frame'
import { useText } from './text'

/** Reopens a saved job in the wizard, or in the editor if the wizard cannot change its file safely. */
export function Component() {
  const t = useText()
  const { name = '' } = useParams()
  const above = [
    { title: t('jobs'), to: '/jobs' },
    { title: name, to: savedPath(name) },
  ]
  return (
    <Page title={t('editTitle')} above={above}>
      <ForOperators>
        <Reopen key={name} name={name} />
      </ForOperators>
    </Page>
  )
}

interface Loaded {
  saved: SavedDetails
  reopened: Reopened
}

async function load(name: string): Promise<Loaded> {
  const saved = await get('/saved-jobs/{name}', { params: { path: { name } } })
  const { data } = await api.POST('/editor/choices', { body: { text: saved.text, format: saved.format, saved: name } })
  return { saved, reopened: data! }
}

function Reopen({ name }: { name: string }) {
  const t = useText()
  const navigate = useNavigate()
  // The edit stays based on the version that it began with, so that saving notices a newer one.
  const [loaded, setLoaded] = useState<Loaded>()
  const { data, error, refetch } = useQuery<Loaded, Problem>({ queryKey: ['reopen', name], queryFn: () => load(name), enabled: !loaded, ...alwaysNew })
  if (data && !loaded) setLoaded(data)
  useEffect(() => {
    if (!loaded || loaded.reopened.job) return
    const { text, format, version } = loaded.saved
    edit({ text, format: format as Format, variables: {}, saved: { name, version } })
    void navigate('/submit', { replace: true, state: { editorOnly: loaded.reopened.reason } })
  }, [loaded, name, navigate])
  if (loaded?.reopened.job) return <EditJob saved={loaded.saved} reopened={loaded.reopened} original={loaded.reopened.job} />
  return (
    <>
      <h1 className="sr">{t('editTitle')}</h1>
      {error ? <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} /> : <Bones lines={6} />}
    </>
  )
}
