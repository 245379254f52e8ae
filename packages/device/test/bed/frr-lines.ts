/**
 * Valid and invalid lines for FRRouting, grouped by the lines that open their block. Each depends on the
 * earlier ones.
 */
export const FRR_LINES: readonly (readonly [block: readonly string[], lines: string])[] = [
  [
    [],
    `ip route 10.1.0.0/16 Null0
    ip route 10.1.0.0/16 Null0
    ip route 10.1.0.0/33 Null0
    ip route 10.2.0.0/16 192.0.2.1 300
    ip route 10.2.0.0 255.0.255.0 Null0
    no ip route 10.99.0.0/16 Null0
    ipv6 route 2001:db8::/32 Null0
    ipv6 route 2001:db8::/129 Null0
    ip route 10.3.0.0/16 Null0 tag none
    ip route
    i
    bogus
    log file /nonexistent/frr.log
    log timestamp precision 3
    log timestamp precision 9
    ip prefix-list P seq 5 permit 10.0.0.0/8 le 24
    ip prefix-list P seq 10 permit 10.0.0.0/16 le 8
    ip prefix-list P seq 15 permit 10.0.0.0/8 ge 24 le 16
    no ip prefix-list NONE
    access-list A seq 5 permit 10.0.0.0/8
    access-list A remark office
    access-list A seq 0 permit any
    no access-list NONE
    bgp community-list standard C permit 1:1
    bgp community-list expanded C permit .*
    bgp community-list standard D permit nonsense
    no bgp community-list standard NONE
    bgp as-path access-list 1 permit _1_
    bgp as-path access-list 2 permit ((
    no bgp as-path access-list NONE
    bgp extcommunity-list standard E permit rt 1:1
    bgp large-community-list standard L permit 1:2
    no route-map NONE
    no router bgp 65009
    key chain K
    no key chain NONE`,
  ],
  [
    ['route-map M permit 10'],
    `match ip address prefix-list P
    set metric 5
    set local-preference 200
    set community 1:1 additive
    set community nonsense
    set as-path prepend 1 1
    set ip next-hop 224.0.0.1
    set weight 99999999999
    on-match goto 5
    no match metric
    description to rome`,
  ],
  [
    ['router bgp 65000'],
    `bgp router-id 192.0.2.1
    no bgp router-id 192.0.2.9
    no bgp default ipv4-unicast
    neighbor G peer-group
    neighbor G remote-as 65001
    neighbor none1 interface remote-as external
    neighbor none1 description one
    neighbor none1 timers 3 9
    neighbor none1 timers 3 2
    neighbor none1 local-as 65000
    neighbor none1 peer-group NONE
    neighbor none1 ttl-security hops 5
    neighbor 192.0.2.77 description none
    neighbor 192.0.2.77 shutdown
    neighbor NONE remote-as 1
    neighbor G ebgp-multihop 5
    neighbor G ttl-security hops 2
    neighbor G password tulip
    neighbor G shutdown
    neighbor G update-source 192.0.2.0/24
    no neighbor 192.0.2.78
    no neighbor NONE peer-group
    bgp listen range 198.51.100.0/24 peer-group G
    bgp listen range 198.51.100.0/25 peer-group G
    no bgp listen range 203.0.113.0/24 peer-group G
    bgp confederation peers 65000
    bgp graceful-restart
    bgp graceful-restart restart-time 100
    bgp cluster-id 192.0.2.5
    timers bgp 10 2
    timers bgp 10 30
    update-delay 10 20
    update-delay 20 10
    bgp bestpath as-path multipath-relax`,
  ],
  [
    ['router bgp 65000', 'address-family ipv4 unicast'],
    `network 10.8.0.0/16
    no network 10.9.0.0/16
    aggregate-address 10.0.0.0/8 summary-only
    no aggregate-address 11.0.0.0/8
    neighbor G activate
    neighbor G route-reflector-client
    neighbor G route-map M in
    neighbor G route-map NONE out
    neighbor G prefix-list P in
    neighbor G distribute-list A in
    neighbor G maximum-prefix 10
    neighbor 192.0.2.77 activate
    maximum-paths 4
    distance bgp 20 200 200
    no distance 5 10.0.0.0/8
    redistribute static
    import vrf default
    rd vpn export nonsense`,
  ],
  [[], 'router bgp 65001'],
  [
    ['router ospf'],
    `ospf router-id 192.0.2.1
    network 10.0.0.0/8 area 0
    network 10.0.0.0/8 area 1
    no network 11.0.0.0/8 area 0
    area 0 stub
    area 1 stub
    area 1 nssa
    area 1 virtual-link 192.0.2.2
    area 0 virtual-link 192.0.2.2
    area 2 default-cost 5
    area 2 range 10.2.0.0/16
    area 0 shortcut enable
    auto-cost reference-bandwidth 1000
    timers throttle spf 10 100 1000
    passive-interface default
    default-information originate always
    no summary-address 10.5.0.0/16
    summary-address 0.0.0.0/0
    no neighbor 192.0.2.3`,
  ],
  [
    ['interface none1'],
    `ip ospf area 0
    no ip ospf area
    ip ospf cost 10
    ip ospf cost 0
    ip ospf hello-interval 5
    ip ospf message-digest-key 1 md5 tulip
    ip ospf message-digest-key 1 md5 rose
    no ip ospf message-digest-key 9
    ip ospf network point-to-point
    description uplink`,
  ],
]
