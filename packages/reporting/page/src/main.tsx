/** Entry of the playground, and of all reports except that of `grade`. */

import { createApp, type OfflineData } from './app.tsx'
import { comeAlive } from './frame/come-alive.ts'
import { createSimulatorClient } from './simulator/client.ts'

comeAlive((data) => createApp(data as OfflineData, createSimulatorClient()))
