/** This package runs a cluster in simulated time, without any I/O. */

export { createRandomStreams, type RandomStream } from './random-streams.ts'
export type { BootstrapCache } from './create-clusters.ts'
export { RUN_START, RUN_START_DATE } from './simulated-node.ts'
export { createSimulation, type Simulation } from './simulated-cluster.ts'
export type { ServiceTimes, SimulationOptions } from './simulation-options.ts'
export { createFakeCrypto } from './fake-crypto.ts'
export { describeUncertainIndex } from './unwritten-indexes.ts'
