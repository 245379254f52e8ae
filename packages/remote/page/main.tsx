import { render } from 'preact'
import { App } from './app.tsx'
import { ignoreRepeats } from './repeats.ts'

ignoreRepeats()
const root = document.getElementById('app')
if (root) render(<App />, root)
