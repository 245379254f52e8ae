import type { Builder } from './builder.ts'
import { readLiteral } from './literal-reader.ts'
import { JSON_SYNTAX, SERPENT, writeLiteral } from './literal-writer.ts'
import { readMsgpack, writeMsgpack } from './msgpack.ts'
import type { Python } from './python.ts'

/** The names of Pyro's serializers that are supported. */
export type SerializerName = 'serpent' | 'json' | 'msgpack'

export interface Serializer {
  readonly name: SerializerName
  /** Its number in headers. */
  readonly id: number
  read(data: Buffer, builder: Builder): unknown
  write(value: Python): string | Buffer
}

export const MARSHAL = 2

export const SERIALIZERS: Readonly<Record<SerializerName, Serializer>> = {
  serpent: {
    name: 'serpent',
    id: 1,
    read: (data, builder) => readLiteral(data, builder, 'serpent'),
    write: (value) => `# serpent utf-8 python3.2\n${writeLiteral(value, SERPENT)}`,
  },
  json: {
    name: 'json',
    id: 3,
    read: (data, builder) => readLiteral(data, builder, 'json'),
    write: (value) => writeLiteral(value, JSON_SYNTAX),
  },
  msgpack: { name: 'msgpack', id: 4, read: readMsgpack, write: writeMsgpack },
}

const byId = new Map(Object.values(SERIALIZERS).map((each) => [each.id, each]))

export function serializerWith(id: number): Serializer | undefined {
  return byId.get(id)
}
