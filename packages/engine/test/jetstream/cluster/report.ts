// Describes the state of the cluster test's queue, for the error of a wait that has timed out.

import { jetstreamManager } from '@nats-io/jetstream'
import { QueueNames } from '../../../src/jetstream/names.ts'
import { unpackRecord } from '../../../src/jetstream/payload.ts'
import type { Cluster, StreamDetail } from './cluster.ts'

const NAMES = new QueueNames('chaos')
const BATCH = 'night'

/** Resolves to an item's record and task, and to each server's streams and consumer. Never rejects. */
export async function describeItem(cluster: Cluster, index: number): Promise<string> {
  const servers = cluster.servers.map(async (_, server) => {
    const streams = await cluster.listStreams(server).then((all) => all.flatMap(describeStream), String)
    return [streams].flat().map((line) => `n${server}: ${line}`)
  })
  const [item, ...lines] = await Promise.all([describeMessages(cluster, index).catch(String), ...servers])
  return [`Item ${index}: ${item}`, ...lines.flat()].join('\n')
}

async function describeMessages(cluster: Cluster, index: number): Promise<string> {
  await using nats = await cluster.connect()
  const { streams } = await jetstreamManager(nats, { checkAPI: false })
  const task = await streams.getMessage(NAMES.taskStream, { last_by_subj: NAMES.taskSubject(BATCH, index) })
  const stored = await streams.getMessage(NAMES.resultStream, {
    last_by_subj: NAMES.resultSubject(BATCH, index),
  })

  const record = stored && unpackRecord(stored.data)
  const recordText = record ? `${stored.seq} (${record.state}, of task ${record.task})` : 'none'
  return `task ${task?.seq ?? 'none'}, record ${recordText}`
}

function describeStream({ name, state, cluster, consumer_detail = [] }: StreamDetail): string[] {
  const consumers = consumer_detail.map(
    (each) =>
      `consumer (leader ${each.cluster?.leader}): delivered ${each.delivered.stream_seq}, ` +
      `ack floor ${each.ack_floor.stream_seq}, ${each.num_ack_pending} unacknowledged, ` +
      `${each.num_pending} undelivered, ${each.num_waiting} requests`,
  )
  const messages = `${state.messages} messages from ${state.first_seq} to ${state.last_seq}`
  return [`${name} (leader ${cluster?.leader}): ${messages}`, ...consumers]
}
