import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'

import type { ConnectionView, Problem } from '../api/client'
import { alwaysNew, get, useGet } from '../api/queries'
import { Failure } from '../components/Blank'
import { Dialog } from '../components/Dialog'
import { notify } from '../components/Notice'
import { ConnectionForm } from '../connections/ConnectionForm'
import { useText } from '../connections/text'
import { ActionDialog } from '../jobs/bulk/ActionDialog'
import type { Repair } from './incident'

/** Lets the user correct the connection of an incident, if it has one, and then says what continuing does to its jobs. */
export default function RepairDialogs({ repair: { connection, login, jobs }, close }: { repair: Repair; close: () => void }) {
  const [corrected, setCorrected] = useState(false)
  if (!connection || corrected) return <ActionDialog action="run" names={jobs} skipPaused close={close} />
  return <Correct name={connection} login={login} close={close} saved={() => (jobs.length ? setCorrected(true) : close())} />
}

function Correct({ name, login, close, saved }: { name: string; login?: boolean; close: () => void; saved: () => void }) {
  const t = useText()
  // The focus is given when the form opens, so its fields must be known by then.
  const types = useGet('/connection-types')
  const { data, error, refetch } = useQuery<ConnectionView[], Problem>({ queryKey: ['repair', name], queryFn: () => get('/connections'), ...alwaysNew })
  const stored = data?.find(c => c.name === name)
  const done = () => {
    notify(t('saved', { name }))
    saved()
  }
  if (stored && !types.isPending) return <ConnectionForm stored={stored} loginFailed={login} close={close} saved={done} />
  return (
    error && (
      <Dialog title={t('editOf', { name })} opened close={close}>
        <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} />
      </Dialog>
    )
  )
}
