import { describeScripts } from './suite.ts'

describeScripts(Number(process.env.SCRIPTS ?? 50))
