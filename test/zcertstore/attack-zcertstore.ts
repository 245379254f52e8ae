import { zcert, zcertstore } from '../../src/index.ts'
import { enterFreshFolder } from '../helpers/folder.ts'
import { attack, report } from '../zmq/attack.ts'

const folder = enterFreshFolder()

const certificate = zcert.new()
zcert.save(certificate, 'cert')
const store = () => zcertstore.new(folder)

report(
  attack(zcertstore, {
    new: () => [folder],
    destroy: () => [store()],
    lookup: () => [store(), zcert.publicTxt(certificate)],
    insert: () => [store(), zcert.new()],
    empty: () => [store()],
    certs: () => [store()],
    setLoader: () => [store(), () => {}],
    print: () => [store()],
  }),
)
