/** The titles of the sample questions by their ID. The API has the English ones. */
export const chinese: Readonly<Record<string, string>> = {
  failures_by_code: '近 30 天作业失败的原因',
  slowest_jobs: '耗时最长的作业',
  rows_per_hour: '近一天每小时读写条数',
  checkpoint_growth: '一周内检查点增大的作业',
  rows_missing: '本周写入少于读取的运行',
  rows_per_node: '各节点负载是否均衡',
  largest_tables: '本周写入最多的表',
  restarts: '近 30 天重启最频繁的作业',
  longest_waits: '本周等待 Slot 最久的运行',
  who_stopped: '作业停止记录',
  idle_slots: '有空闲 Slot 的节点',
  slower_than_usual: '本周耗时超过平时两倍的运行',
  target_differences: '本周目标端与源端的差异',
}
