import { useQuery } from '@tanstack/react-query'

import { api, type Guided, type JobCheck } from '../api/client'
import { alwaysNew } from '../api/queries'
import { check } from './check'

/** The job file of the choices so far, and its plan. */
export interface Drafted {
  text: string
  checked: JobCheck
}

const typingPause = 300

/** Drafts and checks a job. The result always belongs to the present choices. */
export function useDrafted(job: Guided, enabled: boolean) {
  return useQuery({
    queryKey: ['draft', job],
    queryFn: async ({ signal }): Promise<Drafted> => {
      await new Promise(done => setTimeout(done, typingPause))
      const file = (await api.POST('/editor/draft', { body: job, signal })).data!
      return { text: file.text, checked: await check(file) }
    },
    enabled,
    ...alwaysNew,
  })
}
