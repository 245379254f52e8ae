import type { DriverData } from '../types.ts'
import { aristaEos } from './arista-eos.ts'
import { ciscoAsa } from './cisco-asa.ts'
import { ciscoIos } from './cisco-ios.ts'
import { ciscoNxos } from './cisco-nxos.ts'
import { ciscoXr } from './cisco-xr.ts'
import { comparedIfKnown } from './compared.ts'
import { fortinetFortios } from './fortinet-fortios.ts'
import { frr } from './frr.ts'
import { hpComware } from './hp-comware.ts'
import { arubaAoscx, hpProcurve } from './hp-procurve.ts'
import { huaweiVrp } from './huawei-vrp.ts'
import { junos } from './junos.ts'
import { linux } from './linux.ts'
import { mikrotikRouteros } from './mikrotik-routeros.ts'
import { nokiaSros } from './nokia-sros.ts'
import { paloaltoPanos } from './paloalto-panos.ts'

/** The drivers that come with the package, besides `common`. */
export const known: readonly DriverData[] = [
  linux,
  frr,
  ciscoIos,
  junos,
  aristaEos,
  arubaAoscx,
  ciscoAsa,
  ciscoNxos,
  ciscoXr,
  fortinetFortios,
  hpComware,
  hpProcurve,
  huaweiVrp,
  mikrotikRouteros,
  nokiaSros,
  paloaltoPanos,
].map(comparedIfKnown)
