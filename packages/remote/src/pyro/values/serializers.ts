import type { ValueBuilder } from './builder.ts'
import { readLiteral } from './literal-reader.ts'
import { writeLiteral } from './literal-writer.ts'
import { readMsgpack, writeMsgpack } from './msgpack.ts'
import type { PythonValue, SerializerName } from './python.ts'

export interface Serializer {
  readonly name: SerializerName
  /** The serializer's number in message headers. */
  readonly id: number
  read(data: Buffer, builder: ValueBuilder): unknown
  write(value: PythonValue): string | Buffer
}

export const MARSHAL_ID = 2

export const SERIALIZERS: Readonly<Record<SerializerName, Serializer>> = {
  serpent: {
    name: 'serpent',
    id: 1,
    read: (data, builder) => readLiteral(data, builder, 'serpent'),
    write: (value) => `# serpent utf-8 python3.2\n${writeLiteral(value, 'serpent')}`,
  },
  json: {
    name: 'json',
    id: 3,
    read: (data, builder) => readLiteral(data, builder, 'json'),
    write: (value) => writeLiteral(value, 'json'),
  },
  msgpack: { name: 'msgpack', id: 4, read: readMsgpack, write: writeMsgpack },
}

export const SERIALIZERS_BY_ID: ReadonlyMap<number, Serializer> = new Map(
  Object.values(SERIALIZERS).map((each) => [each.id, each]),
)
