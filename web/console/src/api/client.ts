import createClient from 'openapi-fetch'

import type { components, paths } from './schema'
import { hear } from './stream'

type Schemas = components['schemas']

export type Access = Schemas['Access']
export type Alert = Schemas['Alert']
export type AlertChannel = Schemas['AlertChannel']
export type AlertRule = Schemas['AlertRule']
export type Checkpoint = Schemas['Checkpoint']
export type ConnectionOutcome = Schemas['ConnectionOutcome']
export type ConnectionView = Schemas['ConnectionView']
export type Cutover = Schemas['Cutover']
export type CutoverChecks = Schemas['CutoverChecks']
export type CutoverPlan = Schemas['CutoverPlan']
export type Diagnosis = Schemas['Diagnosis']
export type Effect = Schemas['Effect']
export type EffectLine = Schemas['EffectLine']
export type Event = Schemas['Event']
export type Exception = Schemas['Exception']
export type Found = Schemas['Found']
export type Graph = Schemas['Graph']
export type Incident = Schemas['Incident']
export type Issue = Schemas['Issue']
export type Job = Schemas['Job']
export type JobCheck = Schemas['JobCheck']
export type JobDetails = Schemas['JobDetails']
export type JobFile = Schemas['JobFile']
export type JobList = Schemas['JobList']
export type JobProblem = Schemas['JobProblem']
export type JobState = Job['state']
export type JobSummary = Schemas['JobSummary']
export type JobSystem = Schemas['SavedJobSystem']
export type LogLine = Schemas['LogLine']
export type ManualPage = Schemas['ManualPage']
export type JoinToken = Schemas['JoinToken']
export type Node = Schemas['Node']
export type Nodes = Schemas['Nodes']
export type Overview = Schemas['Overview']
export type Plan = Schemas['Plan']
export type PlanVertex = Schemas['PlanVertex']
export type Plugin = Schemas['Plugin']
export type PluginOption = Schemas['PluginOption']
export type Preview = Schemas['Preview']
export type Run = Schemas['Run']
export type SavedDetails = Schemas['SavedDetails']
export type SavedJob = Schemas['SavedJob']
export type SavedRequest = Schemas['SavedRequest']
export type SavedQuery = Schemas['SavedQuery']
export type Series = Schemas['Series']
export type SQLResult = Schemas['SQLResult']
export type SQLSchema = Schemas['SQLSchema']
export type Catalog = Schemas['Catalog']
export type CatalogTable = Schemas['CatalogTable']
export type Guided = Schemas['Guided']
export type LineageJob = Schemas['LineageJob']
export type LineageTable = Schemas['LineageTable']
export type Finding = Schemas['Finding']
export type ReportLine = Schemas['ReportLine']
export type ReportSummary = Schemas['ReportSummary']
export type RejectedCause = Schemas['RejectedCause']
export type RejectedRequest = Schemas['RejectedRequest']
export type RejectedRow = Schemas['RejectedRow']
export type ServerCheck = Schemas['ServerCheck']
export type CustomPart = Schemas['CustomPart']
export type Draft = Schemas['Draft']
export type ReportFinding = Schemas['ReportFinding']
export type Readiness = Schemas['Readiness']
export type Reopened = Schemas['Reopened']
export type TargetState = Schemas['TargetState']
export type UploadSample = Schemas['UploadSample']
export type Route = Schemas['Route']
export type Tables = Schemas['Tables']
export type TableStats = Schemas['TableStats']
export type Vertex = Schemas['Vertex']

/** What the API answers if it can't do something. */
export class Problem extends Error {
  constructor(
    readonly status: number,
    readonly body: Partial<Schemas['Problem']>,
  ) {
    super(body.detail ?? `HTTP ${status}`)
  }

  /** The node did not answer: the network or the node is down. */
  get unreachable(): boolean {
    return this.status === 0
  }
}

/** Calls the API. Answers other than 2xx are thrown as a Problem. */
export const api = createClient<paths, 'application/json'>({ baseUrl: '/api/v1', credentials: 'same-origin' })

const signedOut = new Set<() => void>()

/** Calls back when the API says that nobody is signed in. */
export function onSignedOut(call: () => void): () => void {
  signedOut.add(call)
  return () => signedOut.delete(call)
}

api.use({
  onRequest({ request }) {
    request.headers.set('Accept-Language', document.documentElement.lang)
    request.headers.set('Seikan-Wording', document.documentElement.lang)
  },
  async onResponse({ response, schemaPath }) {
    if (response.status < 500) hear()
    if (response.ok) return
    const body = (await response
      .clone()
      .json()
      .catch(() => ({}))) as Partial<Schemas['Problem']>
    if (response.status === 401 && schemaPath !== '/session') signedOut.forEach(call => call())
    throw new Problem(response.status, body)
  },
  onError({ error }) {
    return error instanceof Problem ? error : new Problem(0, { detail: error instanceof Error ? error.message : String(error) })
  },
})
