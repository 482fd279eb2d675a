import './empty.css'

import { useNavigate } from 'react-router'

import { useChange } from '../api/change'
import { api, type Node } from '../api/client'
import { Refusal } from '../components/FormDialog'
import { Starts } from '../jobs/Starts'
import { mayAct, useAccess } from '../shell/access'
import { starters } from '../submit/draft'
import { ClusterFacts } from './ClusterFacts'
import { useText } from './text'

/** Instead of the overview, until the first job is saved or submitted. */
export default function FirstJob({ nodes }: { nodes: Node[] }) {
  const t = useText()
  const { data: access } = useAccess()
  return (
    <div className="first">
      <h1>{t('ready')}</h1>
      <Starts />
      <div className="ways">
        <ClusterFacts nodes={nodes} admin={mayAct(access, 'admin')} />
        {mayAct(access, 'operator') && <Example />}
      </div>
    </div>
  )
}

/** Runs a job that needs no other system, and opens its page. */
function Example() {
  const t = useText()
  const navigate = useNavigate()
  const { run, busy, error } = useChange()
  const start = async () => {
    const { data } = await api.POST('/jobs', { body: { text: starters.hocon, format: 'hocon' } })
    if (data) await navigate(`/jobs/${data.job_id}`)
  }
  const button = (
    <button className="run-example" onClick={() => void run(start)} aria-disabled={busy || undefined}>
      {t('runExample')}
    </button>
  )
  return (
    <section>
      <h2>{t('example')}</h2>
      <p>{t.rich('exampleHint', { run: button })}</p>
      <Refusal error={error && t('exampleFailed', { reason: error })} />
    </section>
  )
}
