import { describeMatrix } from './matrix.ts'
import { isQuick } from './selection.ts'

describeMatrix((way, ending) => !isQuick(way, ending))
