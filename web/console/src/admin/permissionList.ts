/** What is allowed from which role on. */
export const permissions = [
  ['mayView', 'viewer'],
  ['mayQuery', 'analyst'],
  ['mayAct', 'operator'],
  ['mayTest', 'operator'],
  ['maySave', 'operator'],
  ['mayConnect', 'admin'],
  ['mayNodes', 'admin'],
  ['mayManage', 'admin'],
] as const
