import { runs } from '../../../../test/kit/random-runs.ts'
import { describeFaqPromises } from './faq-promises.ts'

describeFaqPromises(runs(100))
