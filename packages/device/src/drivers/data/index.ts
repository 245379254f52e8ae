import type { DriverData } from '../types.ts'
import { alcatelAos } from './alcatel-aos.ts'
import { apcAos } from './apc-aos.ts'
import { aristaEos } from './arista-eos.ts'
import { arubaInstant } from './aruba-instant.ts'
import { arubaOs } from './aruba-os.ts'
import { broadcomEfos } from './broadcom-efos.ts'
import { cienaSaos10 } from './ciena-saos10.ts'
import { ciscoAsa } from './cisco-asa.ts'
import { ciscoFtd } from './cisco-ftd.ts'
import { ciscoIos } from './cisco-ios.ts'
import { ciscoNxos } from './cisco-nxos.ts'
import { ciscoXr } from './cisco-xr.ts'
import { cumulusLinux } from './cumulus-linux.ts'
import { fortinetFortios } from './fortinet-fortios.ts'
import { frr } from './frr.ts'
import { garderosGrs } from './garderos-grs.ts'
import { hpComware } from './hp-comware.ts'
import { arubaAoscx, hpProcurve } from './hp-procurve.ts'
import { huaweiVrp } from './huawei-vrp.ts'
import { junos } from './junos.ts'
import { linux } from './linux.ts'
import { mikrotikRouteros } from './mikrotik-routeros.ts'
import { nokiaSros, nokiaSrosMd } from './nokia-sros.ts'
import { paloaltoPanos } from './paloalto-panos.ts'
import { opnsense, pfsense } from './pfsense.ts'
import { ruckusFastiron } from './ruckus-fastiron.ts'
import { siklu } from './siklu.ts'
import { smartbyte } from './smartbyte.ts'
import { tplinkJetstream } from './tplink-jetstream.ts'
import { vsolOlt } from './vsol-olt.ts'
import { vyos } from './vyos.ts'
import { watchguardFireware } from './watchguard-fireware.ts'

/** The built-in drivers, other than `common`. */
export const builtInDrivers: readonly DriverData[] = [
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
  nokiaSrosMd,
  paloaltoPanos,
  ciscoFtd,
  vyos,
  arubaOs,
  arubaInstant,
  alcatelAos,
  apcAos,
  broadcomEfos,
  cienaSaos10,
  cumulusLinux,
  ruckusFastiron,
  watchguardFireware,
  garderosGrs,
  siklu,
  smartbyte,
  tplinkJetstream,
  vsolOlt,
  pfsense,
  opnsense,
]
