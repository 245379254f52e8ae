import { describeScripts } from './suite.ts'

describeScripts(5)
