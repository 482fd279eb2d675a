import { queryOptions } from '@tanstack/react-query'

import { api, type Guided, type JobFile, type Problem } from '../../api/client'
import { alwaysNew } from '../../api/queries'
import type { components } from '../../api/schema'
import { type TableChoice, withChoice } from './choices'

/** Some rows of a table, before and after its transforms. */
export type TableSample = components['schemas']['TableSample']
/** What is wrong with the choice for a table, and in which field. */
export type ChoiceProblem = components['schemas']['ChoiceProblem']

const typingPause = 300

/**
 * The query for the sample of a table. Its answer always belongs to the present choice, so a masked value never shows in clear.
 * With base, the saved job file, the rows pass through the transforms of the edited file.
 */
export function sampleQuery(job: Guided, table: string, choice: TableChoice, base?: JobFile) {
  const request = { source: job.source, table, choice }
  return queryOptions<TableSample, Problem>({
    queryKey: ['table sample', request, base && job],
    queryFn: async ({ signal }) => {
      await new Promise(done => setTimeout(done, typingPause))
      const draft = base && (await api.POST('/editor/draft', { body: { ...withChoice(job, table, choice), base }, signal })).data!
      const file = draft && { ...base, text: draft.text }
      return (await api.POST('/editor/sample', { body: { ...request, file }, signal })).data!
    },
    refetchOnWindowFocus: false,
    ...alwaysNew,
  })
}
