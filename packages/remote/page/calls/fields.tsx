import type { VNode } from 'preact'
import type { MethodDescription } from '../../src/interface/introspection.ts'
import { formatType, type JsonSchema } from '../../src/interface/json-schema.ts'
import { type Parameter, parametersOf } from '../../src/interface/parameters.ts'
import { Text } from '../components/text.tsx'
import { escapeControls } from '../format.ts'
import type { Failure } from './failure.ts'

interface FieldsProps {
  method: MethodDescription
  values: ReadonlyMap<string, string>
  /** The argument that gets the chosen file. */
  fileArgument: string | undefined
  /** An argument that has no field. */
  hiddenArgument: string | undefined
  /** Null unless the service has refused these values. It is empty if no schema was involved. */
  issues: Failure['issues'] | null
  change(name: string, value: string): void
}

/** A field for each argument of a method. */
export function Fields({ method, values, fileArgument, hiddenArgument, issues, change }: FieldsProps): VNode {
  const parameters = parametersOf(method)
  if (parameters.length === 0) return <p class="muted">The method declares no arguments.</p>

  const problemsOf = ({ name, optional }: Parameter, position: number): string[] => {
    if (issues === null) return []
    const described = describeIssues(issues, parameters, position)
    const isMissing = !optional && !values.get(name) && name !== fileArgument
    return described.length === 0 && isMissing ? ['This argument is required'] : described
  }
  return (
    <div class="fields">
      {parameters.map(
        (each, position) =>
          each.name !== hiddenArgument && (
            <Field
              key={each.name}
              parameter={each}
              value={values.get(each.name) ?? ''}
              getsFile={each.name === fileArgument}
              problems={problemsOf(each, position)}
              change={(value) => change(each.name, value)}
            />
          ),
      )}
    </div>
  )
}

/** Returns the messages for the parameter at a position, each with its path inside that argument. */
function describeIssues(issues: Failure['issues'], parameters: Parameter[], position: number): string[] {
  const isRest = parameters[position]?.rest === true
  return issues.flatMap(({ path, message }) => {
    const [first, ...inner] = path.split('.')
    // The items of a rest parameter have the positions from its own onwards
    const index = Number.parseInt(String(first), 10) - position
    if (!(isRest ? index >= 0 : index === 0)) return []
    const innerPath = (isRest ? [index, ...inner] : inner).join('.')
    return innerPath === '' ? message : `${innerPath}: ${message}`
  })
}

interface FieldProps {
  parameter: Parameter
  value: string
  /** Whether the argument gets the chosen file, for as long as its field is blank. */
  getsFile: boolean
  problems: readonly string[]
  change(value: string): void
}

function Field({
  parameter: { name, type, optional },
  value,
  getsFile,
  problems,
  change,
}: FieldProps): VNode {
  const choices = choicesOf(type)
  const hints = [
    !choices && Object.keys(type).length > 0 && formatType(type),
    optional && 'optional',
    getsFile && 'gets the file if left blank',
  ]
  const attributes = { 'data-argument': name, 'aria-invalid': problems.length > 0, value }
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: either branch is a control
    <label>
      <span>
        <Text>{name}</Text>{' '}
        <span class="muted">
          <Text>{hints.filter(Boolean).join(', ')}</Text>
        </span>
      </span>
      {choices ? (
        <select {...attributes} onChange={({ currentTarget }) => change(currentTarget.value)}>
          {['', ...choices].map((each) => (
            <option key={each} value={each}>
              {escapeControls(each)}
            </option>
          ))}
        </select>
      ) : (
        <input {...attributes} dir="auto" onInput={({ currentTarget }) => change(currentTarget.value)} />
      )}
      {problems.map((each) => (
        <span class="bad" key={each}>
          <Text>{each}</Text>
        </span>
      ))}
      {typeof type.description === 'string' && (
        <span class="muted">
          <Text>{type.description}</Text>
        </span>
      )}
    </label>
  )
}

function choicesOf({ type, enum: values }: JsonSchema): string[] | null {
  if (Array.isArray(values))
    return values.map((each) => (typeof each === 'string' ? each : JSON.stringify(each)))
  return type === 'boolean' ? ['true', 'false'] : null
}
