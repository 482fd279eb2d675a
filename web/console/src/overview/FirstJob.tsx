import '../components/code.css'
import './empty.css'

import { PlayIcon } from 'lucide-react'
import { useId, useState } from 'react'
import { useNavigate } from 'react-router'

import { api, type Node, type Problem } from '../api/client'
import { Code } from '../job/code/Code'
import { mayAct, useAccess } from '../shell/access'
import { edit, formatOf, starters } from '../submit/draft'
import { ClusterFacts } from './ClusterFacts'
import { CreateJob } from './CreateJob'
import { OwnFiles } from './OwnFiles'
import { useText } from './text'

/** Instead of the overview, until the first job is submitted. */
export default function FirstJob({ nodes }: { nodes: Node[] }) {
  const t = useText()
  const { data: access } = useAccess()
  const navigate = useNavigate()
  const may = mayAct(access, 'operator')
  const open = (text: string, name: string) => {
    edit({ text, format: formatOf(name), variables: {} })
    void navigate('/submit')
  }
  return (
    <div className="first">
      <h1>{t('ready')}</h1>
      <section className="panel try">
        <div className="try-say">
          <h2>{t('example')}</h2>
          <p>{t('exampleHint')}</p>
          <RunExample role={may ? undefined : (access?.user?.role ?? '')} />
        </div>
        <Code text={starters.hocon} format="hocon" label={t('jobFile')} />
      </section>
      <div className="ways">
        {may && <CreateJob open={open} />}
        <OwnFiles may={may} open={open} />
        <ClusterFacts nodes={nodes} admin={mayAct(access, 'admin')} />
      </div>
    </div>
  )
}

/** Runs the example and opens its job's page. role is that of users who may not run jobs. */
function RunExample({ role }: { role?: string }) {
  const t = useText()
  const navigate = useNavigate()
  const why = useId()
  const [running, setRunning] = useState(false)
  const [failure, setFailure] = useState<string>()
  const run = async () => {
    setRunning(true)
    setFailure(undefined)
    try {
      const { data } = await api.POST('/jobs', { body: { text: starters.hocon, format: 'hocon' } })
      if (data) await navigate(`/jobs/${data.job_id}`)
    } catch (error) {
      setFailure((error as Problem).message)
      setRunning(false)
    }
  }
  const off = running || role !== undefined
  return (
    <>
      <button className="btn primary big" onClick={off ? undefined : () => void run()} aria-disabled={off || undefined} aria-describedby={role === undefined ? undefined : why}>
        <PlayIcon className="i" aria-hidden />
        <span>{t('runExample')}</span>
      </button>
      {role !== undefined && <p id={why}>{t('needsRole', { role })}</p>}
      {failure && (
        <p className="try-failed" role="alert">
          {t('exampleFailed', { reason: failure })}
        </p>
      )}
    </>
  )
}
