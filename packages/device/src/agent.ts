/**
 * Agents that log in to devices for programs on other machines: `@czmq/device/agent`.
 *
 * @packageDocumentation
 */
export { Agent, type AgentOptions } from './agent/agent.ts'
export { type Devices, devices, type Known, type KnownChange } from './agent/devices.ts'
