/** What a command needs before a cluster starts. It loads quickly, so that threads can start early. */

export { createDataDir, lockDataDir, requireUnlockedDir } from './cluster/data-dir.ts'
export { freePorts, wantedPorts, type Listening } from './cluster/free-ports.ts'
export type { TlsFiles } from './cluster/self-signed-certificate.ts'
export { chooseTls, type TlsChoice } from './cluster/tls-files.ts'
export { BALANCER_MODES, PORT_MAX, STORAGE_MODES, validateChoices, type BalancerMode } from './cluster/validation.ts'
export { WORKER_ENTRY } from './cluster/worker-entry.ts'
export { chooseDefaultBalancer } from './cluster/default-balancer.ts'
