import { useMemo } from 'react'

import type { SQLSchema } from '../api/client'
import { useLanguage } from '../i18n/language'
import { inDialect } from './prefix'
import { chinese } from './titles'

/** A sample of the console alone: the API's samples also run on a downloaded database file, which lacks date_trunc. */
const weeklyVolume: SQLSchema['questions'][number] = {
  id: 'weekly_volume',
  title: 'How many rows did each job write per week?',
  sql: `SELECT date_trunc('week', submitted_at) AS week, job_name, sum(run_sink_rows) AS rows_written
FROM job_runs
GROUP BY 1, 2
ORDER BY max(submitted_ms) DESC`,
}

const chineseTitles = { ...chinese, [weeklyVolume.id]: '各作业每周写入条数' }

/** The sample questions in the language of the page. Each query begins with its title. */
export function useQuestions(schema: SQLSchema) {
  const language = useLanguage()
  return useMemo(
    () =>
      [...schema.questions, weeklyVolume].map(({ id, title, sql, postgres_sql }) => {
        const own = (language === 'zh' && chineseTitles[id]) || title
        return { id, title: own, sql: inDialect('postgres', `-- ${own}\n${postgres_sql ?? sql}`) }
      }),
    [schema, language],
  )
}
