import { useChange } from '../api/change'
import { api, type SavedDetails } from '../api/client'
import { Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { Select } from '../components/Select'
import { useText } from './text'

/** When source and target of a saved job are compared. */
export function Verification({ job: { name, timezone = 'UTC', verify = 'off' } }: { job: SavedDetails }) {
  const t = useText()
  const { run, error } = useChange()
  const times: Record<string, string> = { off: t('verifyOff'), '0 * * * *': t('verifyHourly'), '0 3 * * *': t('verifyDaily'), '0 3 * * 0': t('verifyWeekly') }
  times[verify] ??= verify
  const save = (chosen: string) => api.POST('/saved-jobs', { body: { name, verify: chosen } }).then(() => notify(t('verificationSaved')))
  return (
    <div className="trigger">
      <Select label={t('verifyWhen', { zone: timezone })} value={verify} choose={chosen => void run(() => save(chosen))} options={Object.entries(times)} />
      <Refusal error={error} />
    </div>
  )
}
