# A pattern stands for a trap that has several OIDs: in SNMPv1 with a 0 before its last number, or in an older MIB.
# A maker's link rule also takes the link traps that name its ports, before standard-link does, so that a port has one alert.
name: standard
description: Links, restarts, wrong communities, BGP, OSPF and failed parts, by the standard traps
rules:
- name: standard-link
  event: {trap: linkDown}
  clear: {kinds: [snmptrap], pattern: '^linkUp\b|^linkDown .*(?:ifAdminStatus[.\d]*=down|=administratively down)'}
  message: "the link of interface ${ifIndex} is down"
  detail: "${line}"
  condition: link
- name: standard-cold-start
  event: {trap: coldStart}
  message: "the device or its SNMP agent restarted"
  expire: 1h
  condition: restart
- name: standard-warm-start
  event: {trap: warmStart}
  message: "the device or its SNMP agent restarted"
  expire: 1h
  condition: restart
- name: standard-authentication
  event: {trap: authenticationFailure}
  message: "the device refuses SNMP requests with wrong credentials"
  count: {events: 10, within: 10m}
- name: standard-bgp
  priority: critical
  event: {kinds: [snmptrap], pattern: '^(bgpBackwardTrans\w*|\Q1.3.6.1.2.1.15.7.0.2\E) .*\Q.15.3.1.2.\E(?P<key>[\d.]+)='}
  clear: {kinds: [snmptrap], pattern: '^(bgpEstablished\w*|\Q1.3.6.1.2.1.15.7.0.1\E) .*\Q.15.3.1.2.\E(?P<key>[\d.]+)='}
  message: "the BGP session with ${key} is down"
  recovery: "the BGP session with ${key} is up again"
  condition: bgp
- name: standard-ospf
  priority: critical
  event: {kinds: [snmptrap], pattern: '^(ospfNbrStateChange|\Q1.3.6.1.2.1.14.16.2.0.2\E) .*\Q.14.10.1.6\E[.\d]*=[123]\b'}
  clear: {kinds: [snmptrap], pattern: '^(ospfNbrStateChange|\Q1.3.6.1.2.1.14.16.2.0.2\E) .*\Q.14.10.1.6\E[.\d]*=[48]\b'}
  key: "${1.3.6.1.2.1.14.10.1.1}"
  message: "OSPF neighbour ${1.3.6.1.2.1.14.10.1.3} is down"
  recovery: "OSPF neighbour ${1.3.6.1.2.1.14.10.1.3} is up again"
  condition: ospf
  part: "${1.3.6.1.2.1.14.10.1.3} ${1.3.6.1.2.1.14.10.1.1}"
- name: standard-entity
  priority: critical
  event: {trap: 1.3.6.1.2.1.131.0.2, pattern: '\Q.131.1.1.1.2.\E(?P<key>\d+)='}
  clear: {trap: 1.3.6.1.2.1.131.0.1, pattern: '\Q.131.1.1.1.2.\E(?P<key>\d+)='}
  message: "physical entity ${key} is not operational"
  recovery: "physical entity ${key} is operational again"
  condition: sensor
  part: "1.3.6.1.2.1.131.1.1.1.3.${key}"
---
name: ups
description: Battery, overload, bypass and faults of a UPS, by the UPS-MIB
rules:
- name: ups-on-battery
  priority: critical
  event: {kinds: [snmptrap], pattern: '^(upsTrapOnBattery|\Q1.3.6.1.2.1.33.2.0.1\E)( |$)|^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E2\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E2\b'}
  message: "the UPS runs on battery"
  recovery: "the UPS no longer runs on battery"
  condition: on-battery
- name: ups-battery-bad
  event: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E1\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E1\b'}
  message: "a battery must be replaced"
  recovery: "no battery must be replaced any more"
  condition: sensor
  part: 1.3.6.1.2.1.33.1.6.3.1
- name: ups-battery-low
  priority: critical
  event: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E3\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E3\b'}
  message: "the battery is low"
  recovery: "the battery is no longer low"
  condition: sensor
  part: 1.3.6.1.2.1.33.1.2.1.0
- name: ups-temperature
  priority: critical
  event: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E5\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E5\b'}
  message: "the temperature is out of range"
  recovery: "the temperature is within its range again"
  condition: sensor
  part: 1.3.6.1.2.1.33.1.6.3.5
- name: ups-overload
  priority: critical
  event: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E8\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E8\b'}
  message: "the UPS is overloaded"
  recovery: "the UPS is no longer overloaded"
  condition: sensor
  part: 1.3.6.1.2.1.33.1.6.3.8
- name: ups-bypass
  event: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E9\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E9\b'}
  message: "the UPS is on bypass"
  recovery: "the UPS has left the bypass"
  condition: sensor
  part: 1.3.6.1.2.1.33.1.4.1.0
- name: ups-output-off
  priority: critical
  event: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E14\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E14\b'}
  message: "the output is off"
  recovery: "the output is on again"
  condition: sensor
  part: 1.3.6.1.2.1.33.1.4.1.0
- name: ups-fan
  event: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E16\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E16\b'}
  message: "a fan has failed"
  recovery: "the fan runs again"
  condition: sensor
  part: 1.3.6.1.2.1.33.1.6.3.16
- name: ups-fault
  priority: critical
  event: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryAdded|\Q1.3.6.1.2.1.33.2.0.3\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E(?P<key>4|7|10|13|17|18|19|20|23)\b'}
  clear: {kinds: [snmptrap], pattern: '^(upsTrapAlarmEntryRemoved|\Q1.3.6.1.2.1.33.2.0.4\E) .*\Q=1.3.6.1.2.1.33.1.6.3.\E(?P<key>4|7|10|13|17|18|19|20|23)\b'}
  message: "the UPS reports alarm ${key} of upsWellKnownAlarms"
  recovery: "alarm ${key} of upsWellKnownAlarms has ended"
  condition: sensor
  part: "1.3.6.1.2.1.33.1.6.3.${key}"
---
name: apc
description: Battery, overload, bypass and self-test of an APC UPS
rules:
- name: apc-on-battery
  priority: critical
  event: {trap: 1.3.6.1.4.1.318.0.5}
  clear: {trap: 1.3.6.1.4.1.318.0.9}
  message: "the UPS runs on battery"
  recovery: "the UPS no longer runs on battery"
  condition: on-battery
- name: apc-battery-low
  priority: critical
  event: {trap: 1.3.6.1.4.1.318.0.7}
  clear: {trap: 1.3.6.1.4.1.318.0.11}
  message: "the battery is low"
  recovery: "the battery is no longer low"
  condition: sensor
  part: 1.3.6.1.4.1.318.1.1.1.2.1.1.0
- name: apc-battery-bad
  event: {trap: 1.3.6.1.4.1.318.0.17}
  clear: {trap: 1.3.6.1.4.1.318.0.36}
  message: "the battery must be replaced"
  recovery: "the battery was replaced"
  condition: sensor
  part: 1.3.6.1.4.1.318.1.1.1.2.2.4.0
- name: apc-overload
  priority: critical
  event: {trap: 1.3.6.1.4.1.318.0.2}
  clear: {trap: 1.3.6.1.4.1.318.0.33}
  message: "the UPS is overloaded"
  recovery: "the UPS is no longer overloaded"
  condition: sensor
  part: 1.3.6.1.2.1.33.1.6.3.8
- name: apc-bypass
  priority: critical
  event: {trap: 1.3.6.1.4.1.318.0.20}
  clear: {trap: 1.3.6.1.4.1.318.0.23}
  message: "the UPS is on bypass after a hardware failure"
  recovery: "the UPS has left the bypass"
  condition: sensor
  part: 1.3.6.1.4.1.318.1.1.1.4.1.1.0
- name: apc-self-test
  event: {trap: 1.3.6.1.4.1.318.0.3}
  clear: {trap: 1.3.6.1.4.1.318.0.10}
  message: "the self-test failed"
  recovery: "the self-test passed"
  condition: sensor
  part: 1.3.6.1.4.1.318.1.1.1.7.2.3.0
- name: apc-communication
  event: {trap: 1.3.6.1.4.1.318.0.1}
  clear: {trap: 1.3.6.1.4.1.318.0.8}
  message: "the network card has lost the UPS"
  recovery: "the network card reaches the UPS again"
  condition: sensor
  part: 1.3.6.1.4.1.318.1.1.1.8.1.0
---
name: cisco
description: Fans, power, temperature and modules by trap; links, BGP, OSPF and EIGRP by syslog
rules:
- name: cisco-voltage
  threshold: {warning: 2, critical: 3}
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.9.9.13.3.0.\E[26] .*\Q.13.1.2.1.7.\E(?P<key>\d+)=(?P<value>[2-6])\b'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.9.9.13.3.0.\E[26] .*\Q.13.1.2.1.7.\E(?P<key>\d+)=1\b'}
  message: "voltage fault: ${1.3.6.1.4.1.9.9.13.1.2.1.2}"
  recovery: "the voltage fault has ended: ${1.3.6.1.4.1.9.9.13.1.2.1.2}"
  condition: sensor
  part: "1.3.6.1.4.1.9.9.13.1.2.1.7.${key}"
- name: cisco-temperature
  threshold: {warning: 2, critical: 3}
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.9.9.13.3.0.\E[37] .*\Q.13.1.3.1.6.\E(?P<key>\d+)=(?P<value>[2-6])\b'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.9.9.13.3.0.\E[37] .*\Q.13.1.3.1.6.\E(?P<key>\d+)=1\b'}
  message: "temperature fault: ${1.3.6.1.4.1.9.9.13.1.3.1.2}"
  recovery: "the temperature fault has ended: ${1.3.6.1.4.1.9.9.13.1.3.1.2}"
  condition: sensor
  part: "1.3.6.1.4.1.9.9.13.1.3.1.6.${key}"
- name: cisco-fan
  threshold: {warning: 2, critical: 3}
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.9.9.13.3.0.\E[48] .*\Q.13.1.4.1.3.\E(?P<key>\d+)=(?P<value>[2-6])\b'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.9.9.13.3.0.\E[48] .*\Q.13.1.4.1.3.\E(?P<key>\d+)=1\b'}
  message: "fan fault: ${1.3.6.1.4.1.9.9.13.1.4.1.2}"
  recovery: "the fan fault has ended: ${1.3.6.1.4.1.9.9.13.1.4.1.2}"
  condition: sensor
  part: "1.3.6.1.4.1.9.9.13.1.4.1.3.${key}"
- name: cisco-power
  threshold: {warning: 2, critical: 3}
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.9.9.13.3.0.\E[59] .*\Q.13.1.5.1.3.\E(?P<key>\d+)=(?P<value>[2-6])\b'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.9.9.13.3.0.\E[59] .*\Q.13.1.5.1.3.\E(?P<key>\d+)=1\b'}
  message: "power fault: ${1.3.6.1.4.1.9.9.13.1.5.1.2}"
  recovery: "the power fault has ended: ${1.3.6.1.4.1.9.9.13.1.5.1.2}"
  condition: sensor
  part: "1.3.6.1.4.1.9.9.13.1.5.1.3.${key}"
- name: cisco-module
  priority: critical
  event: {trap: 1.3.6.1.4.1.9.9.117.2.0.1, pattern: '\Q.117.1.2.1.1.2.\E(?P<key>\d+)=(4|7|8|9|10|11|14)\b'}
  clear: {trap: 1.3.6.1.4.1.9.9.117.2.0.1, pattern: '\Q.117.1.2.1.1.2.\E(?P<key>\d+)=2\b'}
  message: "module fault on physical entity ${key}"
  recovery: "the module on physical entity ${key} works again"
- name: cisco-module-power
  priority: critical
  event: {trap: 1.3.6.1.4.1.9.9.117.2.0.2, pattern: '\Q.117.1.1.2.1.2.\E(?P<key>\d+)=(1|[4-9]|1[012])\b'}
  clear: {trap: 1.3.6.1.4.1.9.9.117.2.0.2, pattern: '\Q.117.1.1.2.1.2.\E(?P<key>\d+)=2\b'}
  message: "module power fault on physical entity ${key}"
  recovery: "the module on physical entity ${key} has power again"
  condition: sensor
  part: "1.3.6.1.4.1.9.9.117.1.1.2.1.2.${key}"
- name: cisco-fan-tray
  priority: critical
  event: {trap: 1.3.6.1.4.1.9.9.117.2.0.6, pattern: '\Q.117.1.4.1.1.1.\E(?P<key>\d+)=[34]\b'}
  clear: {trap: 1.3.6.1.4.1.9.9.117.2.0.6, pattern: '\Q.117.1.4.1.1.1.\E(?P<key>\d+)=2\b'}
  message: "fan tray fault on physical entity ${key}"
  recovery: "the fan tray on physical entity ${key} works again"
  condition: sensor
  part: "1.3.6.1.4.1.9.9.117.1.4.1.1.1.${key}"
- name: cisco-link
  event: {kinds: [syslog, snmptrap], pattern: 'LINK-3-UPDOWN ?: Interface (?P<key>[^ ,]+), changed state to [Dd]own|^linkDown .*\bif(?:Descr|Name)[.\d]*=(?P<key>(?:\w*(?:Fast|Gigabit)Ethernet|\w+GigE|Port-channel)[\d/]+)(?:,|$)'}
  clear: {kinds: [syslog, snmptrap], pattern: 'LINK-[35]-(?:UPDOWN|CHANGED) ?: Interface (?P<key>[^ ,]+), changed state to (?:[Uu]p|[Aa]dministratively [Dd]own)|^linkUp .*\bif(?:Descr|Name)[.\d]*=(?P<key>(?:\w*(?:Fast|Gigabit)Ethernet|\w+GigE|Port-channel)[\d/]+)(?:,|$)|^linkDown .*\bif(?:Descr|Name)[.\d]*=(?P<key>(?:\w*(?:Fast|Gigabit)Ethernet|\w+GigE|Port-channel)[\d/]+),.*(?:ifAdminStatus[.\d]*=down|=administratively down)|^linkDown .*ifAdminStatus[.\d]*=down.*\bif(?:Descr|Name)[.\d]*=(?P<key>(?:\w*(?:Fast|Gigabit)Ethernet|\w+GigE|Port-channel)[\d/]+)(?:,|$)'}
  message: "the link of interface ${key} is down"
  detail: "${message}"
  condition: link
- name: cisco-nexus-link
  event: {kinds: [syslog, snmptrap], pattern: '%ETHPORT-\d-IF_DOWN_(LINK_FAILURE|ERROR_DISABLED): Interface (?P<key>\S+) |^linkDown .*\bif(?:Descr|Name)[.\d]*=(?P<key>Ethernet\d+/[\d/]+)(?:,|$)'}
  clear: {kinds: [syslog, snmptrap], pattern: '%ETHPORT-\d-IF_(?:UP|DOWN_ADMIN_DOWN): Interface (?P<key>\S+) |^linkUp .*\bif(?:Descr|Name)[.\d]*=(?P<key>Ethernet\d+/[\d/]+)(?:,|$)|^linkDown .*\bif(?:Descr|Name)[.\d]*=(?P<key>Ethernet\d+/[\d/]+),.*(?:ifAdminStatus[.\d]*=down|=administratively down)|^linkDown .*ifAdminStatus[.\d]*=down.*\bif(?:Descr|Name)[.\d]*=(?P<key>Ethernet\d+/[\d/]+)(?:,|$)'}
  message: "the link of interface ${key} is down"
  detail: "${message}"
  condition: link
- name: cisco-bgp
  priority: critical
  event: {kinds: [syslog], pattern: 'BGP-5-ADJCHANGE ?: .*neighbor (?P<key>\S+( vpn vrf \S+)?) Down'}
  clear: {kinds: [syslog], pattern: 'BGP-5-ADJCHANGE ?: .*neighbor (?P<key>\S+( vpn vrf \S+)?) Up'}
  message: "the BGP session with ${key} is down"
  detail: "${message}"
  condition: bgp
- name: cisco-ospf
  priority: critical
  event: {kinds: [syslog], pattern: 'OSPF(v3)?-5-ADJCHG ?: .*Nbr (?P<key>\S+ on \S+) .*from FULL to (DOWN|INIT)'}
  clear: {kinds: [syslog], pattern: 'OSPF(v3)?-5-ADJCHG ?: .*Nbr (?P<key>\S+ on \S+) .*from \S+ to FULL'}
  message: "OSPF neighbour ${key} is down"
  detail: "${message}"
  condition: ospf
- name: cisco-eigrp
  priority: critical
  event: {kinds: [syslog], pattern: '%DUAL-5-NBRCHANGE: .*Neighbor (?P<key>\S+ \S+) is down'}
  clear: {kinds: [syslog], pattern: '%DUAL-5-NBRCHANGE: .*Neighbor (?P<key>\S+ \S+) is up'}
  message: "EIGRP neighbour ${key} is down"
  detail: "${message}"
---
name: juniper
description: Fans, power, temperature and failed units by trap; links, BGP and OSPF by syslog
rules:
- name: juniper-power
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.1.\E(0\.)?1 .*\Q.2636.3.1.8.1.6\E\.?(?P<key>[\d.]*)='}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.2.\E(0\.)?1 .*\Q.2636.3.1.8.1.6\E\.?(?P<key>[\d.]*)='}
  message: "power fault: ${1.3.6.1.4.1.2636.3.1.8.1.6}"
  recovery: "the power fault has ended: ${1.3.6.1.4.1.2636.3.1.8.1.6}"
  condition: sensor
  part: "1.3.6.1.4.1.2636.3.1.13.1.6.${key}"
- name: juniper-power-input
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.1.\E(0\.)?24 .*\Q.2636.3.1.8.1.6\E\.?(?P<key>[\d.]*)='}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.2.\E(0\.)?7 .*\Q.2636.3.1.8.1.6\E\.?(?P<key>[\d.]*)='}
  message: "power input fault: ${1.3.6.1.4.1.2636.3.1.8.1.6}"
  recovery: "the power input fault has ended: ${1.3.6.1.4.1.2636.3.1.8.1.6}"
- name: juniper-fan
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.1.\E(0\.)?2 .*\Q.2636.3.1.8.1.6\E\.?(?P<key>[\d.]*)='}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.2.\E(0\.)?2 .*\Q.2636.3.1.8.1.6\E\.?(?P<key>[\d.]*)='}
  message: "fan fault: ${1.3.6.1.4.1.2636.3.1.8.1.6}"
  recovery: "the fan fault has ended: ${1.3.6.1.4.1.2636.3.1.8.1.6}"
  condition: sensor
  part: "1.3.6.1.4.1.2636.3.1.13.1.6.${key}"
- name: juniper-temperature
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.1.\E(0\.)?3 .*\Q.2636.3.1.8.1.6\E\.?(?P<key>[\d.]*)='}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.2.\E(0\.)?3 .*\Q.2636.3.1.8.1.6\E\.?(?P<key>[\d.]*)='}
  message: "temperature fault: ${1.3.6.1.4.1.2636.3.1.8.1.6}"
  recovery: "the temperature fault has ended: ${1.3.6.1.4.1.2636.3.1.8.1.6}"
- name: juniper-unit
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.1.\E(0\.)?9 .*\Q.2636.3.1.15.1.5\E\.?(?P<key>[\d.]*)='}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2636.4.2.\E(0\.)?4 .*\Q.2636.3.1.15.1.5\E\.?(?P<key>[\d.]*)='}
  message: "unit fault: ${1.3.6.1.4.1.2636.3.1.15.1.5}"
  recovery: "the unit fault has ended: ${1.3.6.1.4.1.2636.3.1.15.1.5}"
- name: juniper-link
  event: {kinds: [syslog, snmptrap], pattern: 'ifAdminStatus up\(1\), ifOperStatus down\(\d\), ifName (?P<key>[^\s.]+)$|^linkDown .*\bif(?:Descr|Name)[.\d]*=(?P<key>(?:fe|ge|xe|et)-[\d/:]+|ae\d+)(?:,|$)'}
  clear: {kinds: [syslog, snmptrap], pattern: 'ifAdminStatus (?:up\(1\), ifOperStatus up|down\(2\), ifOperStatus down)\(\d\), ifName (?P<key>[^\s.]+)$|^linkUp .*\bif(?:Descr|Name)[.\d]*=(?P<key>(?:fe|ge|xe|et)-[\d/:]+|ae\d+)(?:,|$)|^linkDown .*\bif(?:Descr|Name)[.\d]*=(?P<key>(?:fe|ge|xe|et)-[\d/:]+|ae\d+),.*(?:ifAdminStatus[.\d]*=down|=administratively down)|^linkDown .*ifAdminStatus[.\d]*=down.*\bif(?:Descr|Name)[.\d]*=(?P<key>(?:fe|ge|xe|et)-[\d/:]+|ae\d+)(?:,|$)'}
  message: "the link of interface ${key} is down"
  detail: "${message}"
  condition: link
- name: juniper-bgp
  priority: critical
  event: {kinds: [syslog], pattern: 'BGP peer (?P<key>\S+) .*changed state from Established'}
  clear: {kinds: [syslog], pattern: 'BGP peer (?P<key>\S+) .*changed state from \S+ to Established'}
  message: "the BGP session with ${key} is down"
  detail: "${message}"
  condition: bgp
- name: juniper-ospf
  priority: critical
  event: {kinds: [syslog], pattern: 'OSPF neighbor (?P<key>\S+) .*state changed from Full to (Down|Init)'}
  clear: {kinds: [syslog], pattern: 'OSPF neighbor (?P<key>\S+) .*state changed from \S+ to Full'}
  message: "OSPF neighbour ${key} is down"
  detail: "${message}"
  condition: ospf
---
name: fortinet
description: VPN tunnels, cluster members and hardware of a FortiGate, by trap
rules:
- name: fortinet-vpn
  priority: critical
  event: {trap: 1.3.6.1.4.1.12356.101.2.0.302}
  clear: {trap: 1.3.6.1.4.1.12356.101.2.0.301}
  key: "${1.3.6.1.4.1.12356.101.12.3.4} ${1.3.6.1.4.1.12356.101.12.3.3}"
  message: "the VPN tunnel to ${1.3.6.1.4.1.12356.101.12.3.3} is down"
  recovery: "the VPN tunnel to ${1.3.6.1.4.1.12356.101.12.3.3} is up again"
- name: fortinet-member
  priority: critical
  event: {trap: 1.3.6.1.4.1.12356.101.2.0.404}
  clear: {trap: 1.3.6.1.4.1.12356.101.2.0.405}
  key: "${1.3.6.1.4.1.12356.100.1.1.1}"
  message: "a cluster member is down"
  recovery: "the cluster member is up again"
- name: fortinet-failover
  event: {trap: 1.3.6.1.4.1.12356.101.2.0.401}
  message: "the cluster has failed over"
  expire: 1h
- name: fortinet-temperature
  priority: critical
  event: {trap: 1.3.6.1.4.1.12356.100.1.3.0.104}
  message: "temperature fault; the device reports no recovery, so resolve this alert after the repair"
- name: fortinet-power
  priority: critical
  event: {trap: 1.3.6.1.4.1.12356.100.1.3.0.106}
  message: "power fault; the device reports no recovery, so resolve this alert after the repair"
- name: fortinet-fan
  priority: critical
  event: {trap: 1.3.6.1.4.1.12356.100.1.3.0.108}
  message: "fan fault; the device reports no recovery, so resolve this alert after the repair"
---
name: huawei
description: Fans, power and temperature, by trap
rules:
- name: huawei-power
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.5.\E(0\.)?5( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.5.\E(0\.)?6( |$)'}
  key: "${1.3.6.1.4.1.2011.5.25.219.1.1} ${1.3.6.1.4.1.2011.5.25.219.1.3}"
  message: "power fault: ${1.3.6.1.2.1.47.1.1.1.1.7}"
  recovery: "the power fault has ended: ${1.3.6.1.2.1.47.1.1.1.1.7}"
- name: huawei-power-degraded
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.5.\E(0\.)?3( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.5.\E(0\.)?4( |$)'}
  key: "${1.3.6.1.4.1.2011.5.25.219.1.1} ${1.3.6.1.4.1.2011.5.25.219.1.3}"
  message: "power fault: ${1.3.6.1.2.1.47.1.1.1.1.7}"
  recovery: "the power fault has ended: ${1.3.6.1.2.1.47.1.1.1.1.7}"
- name: huawei-fan
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.6.\E(0\.)?5( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.6.\E(0\.)?6( |$)'}
  key: "${1.3.6.1.4.1.2011.5.25.219.1.1} ${1.3.6.1.4.1.2011.5.25.219.1.3}"
  message: "fan fault: ${1.3.6.1.2.1.47.1.1.1.1.7}"
  recovery: "the fan fault has ended: ${1.3.6.1.2.1.47.1.1.1.1.7}"
- name: huawei-fan-degraded
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.6.\E(0\.)?3( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.6.\E(0\.)?4( |$)'}
  key: "${1.3.6.1.4.1.2011.5.25.219.1.1} ${1.3.6.1.4.1.2011.5.25.219.1.3}"
  message: "fan fault: ${1.3.6.1.2.1.47.1.1.1.1.7}"
  recovery: "the fan fault has ended: ${1.3.6.1.2.1.47.1.1.1.1.7}"
- name: huawei-temperature
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.10.\E(0\.)?13( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.2011.5.25.219.2.10.\E(0\.)?14( |$)'}
  key: "${1.3.6.1.4.1.2011.5.25.219.1.1} ${1.3.6.1.4.1.2011.5.25.219.1.3}"
  message: "temperature fault: ${1.3.6.1.2.1.47.1.1.1.1.7}"
  recovery: "the temperature fault has ended: ${1.3.6.1.2.1.47.1.1.1.1.7}"
---
name: allied-telesis
description: Fans, power, temperature and loops by trap; links by syslog
rules:
- name: allied-fan
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.207.8.4.4.3.12.\E(0|5|5\.0)\.1( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.207.8.4.4.3.12.\E(0|5|5\.0)\.2( |$)'}
  key: "${1.3.6.1.4.1.207.8.4.4.3.12.1.1.1}.${1.3.6.1.4.1.207.8.4.4.3.12.1.1.2}.${1.3.6.1.4.1.207.8.4.4.3.12.1.1.3}"
  message: "fan fault: ${1.3.6.1.4.1.207.8.4.4.3.12.1.1.4}"
  recovery: "the fan fault has ended: ${1.3.6.1.4.1.207.8.4.4.3.12.1.1.4}"
  condition: sensor
  part: "1.3.6.1.4.1.207.8.4.4.3.12.1.1.7.${1.3.6.1.4.1.207.8.4.4.3.12.1.1.1}.${1.3.6.1.4.1.207.8.4.4.3.12.1.1.2}.${1.3.6.1.4.1.207.8.4.4.3.12.1.1.3}"
- name: allied-voltage
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.207.8.4.4.3.12.\E(0|5|5\.0)\.3( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.207.8.4.4.3.12.\E(0|5|5\.0)\.4( |$)'}
  key: "${1.3.6.1.4.1.207.8.4.4.3.12.2.1.1}.${1.3.6.1.4.1.207.8.4.4.3.12.2.1.2}.${1.3.6.1.4.1.207.8.4.4.3.12.2.1.3}"
  message: "voltage fault: ${1.3.6.1.4.1.207.8.4.4.3.12.2.1.4}"
  recovery: "the voltage fault has ended: ${1.3.6.1.4.1.207.8.4.4.3.12.2.1.4}"
  condition: sensor
  part: "1.3.6.1.4.1.207.8.4.4.3.12.2.1.8.${1.3.6.1.4.1.207.8.4.4.3.12.2.1.1}.${1.3.6.1.4.1.207.8.4.4.3.12.2.1.2}.${1.3.6.1.4.1.207.8.4.4.3.12.2.1.3}"
- name: allied-temperature
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.207.8.4.4.3.12.\E(0|5|5\.0)\.5( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.207.8.4.4.3.12.\E(0|5|5\.0)\.6( |$)'}
  key: "${1.3.6.1.4.1.207.8.4.4.3.12.3.1.1}.${1.3.6.1.4.1.207.8.4.4.3.12.3.1.2}.${1.3.6.1.4.1.207.8.4.4.3.12.3.1.3}"
  message: "temperature fault: ${1.3.6.1.4.1.207.8.4.4.3.12.3.1.4}"
  recovery: "the temperature fault has ended: ${1.3.6.1.4.1.207.8.4.4.3.12.3.1.4}"
  condition: sensor
  part: "1.3.6.1.4.1.207.8.4.4.3.12.3.1.7.${1.3.6.1.4.1.207.8.4.4.3.12.3.1.1}.${1.3.6.1.4.1.207.8.4.4.3.12.3.1.2}.${1.3.6.1.4.1.207.8.4.4.3.12.3.1.3}"
- name: allied-power
  priority: critical
  event: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.207.8.4.4.3.12.\E(0|5|5\.0)\.7( |$)'}
  clear: {kinds: [snmptrap], pattern: '^\Q1.3.6.1.4.1.207.8.4.4.3.12.\E(0|5|5\.0)\.8( |$)'}
  key: "${1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.1}.${1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.2}.${1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.3}"
  message: "power fault: ${1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.5}"
  recovery: "the power fault has ended: ${1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.5}"
  condition: sensor
  part: "1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.6.${1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.1}.${1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.2}.${1.3.6.1.4.1.207.8.4.4.3.12.4.2.1.3}"
- name: allied-loop
  priority: critical
  event: {trap: 1.3.6.1.4.1.207.8.4.4.4.54.0.1}
  clear: {trap: 1.3.6.1.4.1.207.8.4.4.4.54.0.2}
  key: "${1.3.6.1.4.1.207.8.4.4.4.54.2} VLAN ${1.3.6.1.4.1.207.8.4.4.4.54.3}"
  message: "a loop was blocked"
  recovery: "the loop is no longer blocked"
- name: allied-link
  event: {kinds: [syslog, snmptrap], pattern: 'Port down notification received for (port )?(?P<key>\S+)|^linkDown .*\bif(?:Descr|Name)[.\d]*=(?P<key>port\d+\.\d+\.\d+)(?:,|$)'}
  clear: {kinds: [syslog, snmptrap], pattern: 'Port up notification received for (port )?(?P<key>\S+)|^linkUp .*\bif(?:Descr|Name)[.\d]*=(?P<key>port\d+\.\d+\.\d+)(?:,|$)|^linkDown .*\bif(?:Descr|Name)[.\d]*=(?P<key>port\d+\.\d+\.\d+),.*(?:ifAdminStatus[.\d]*=down|=administratively down)|^linkDown .*ifAdminStatus[.\d]*=down.*\bif(?:Descr|Name)[.\d]*=(?P<key>port\d+\.\d+\.\d+)(?:,|$)'}
  message: "the link of interface ${key} is down"
  detail: "${message}"
  condition: link
---
name: yamaha
description: Links, tunnels and PPPoE sessions of Yamaha routers, by syslog
rules:
- name: yamaha-link
  event: {kinds: [syslog], pattern: '\b(?P<key>LAN\d+): link down'}
  clear: {kinds: [syslog], pattern: '\b(?P<key>LAN\d+): link up'}
  message: "the link of interface ${key} is down"
  detail: "${message}"
  condition: link
- name: yamaha-tunnel
  priority: critical
  event: {kinds: [syslog], pattern: 'Tunnel\[(?P<key>\d+)\]:? Down'}
  clear: {kinds: [syslog], pattern: 'Tunnel\[(?P<key>\d+)\]:? Up'}
  message: "tunnel ${key} is down"
  detail: "${message}"
- name: yamaha-pppoe
  priority: critical
  event: {kinds: [syslog], pattern: 'PPPOE\[(?P<key>\d+)\]:? Disconnected'}
  clear: {kinds: [syslog], pattern: 'PP\[(?P<key>\d+)\]:? PPP/IP(V6)?CP up'}
  message: "PPPoE session ${key} is down"
  detail: "${message}"
---
name: nec-ix
description: Links of NEC UNIVERGE IX routers, by syslog
rules:
- name: nec-link
  event: {kinds: [syslog], pattern: 'Link status down for port (?P<port>\d+),.* (?P<device>\w+Ethernet\d+)'}
  clear: {kinds: [syslog], pattern: 'Link status up for port (?P<port>\d+),.* (?P<device>\w+Ethernet\d+)'}
  key: "${device} port ${port}"
  message: "the link of ${device} port ${port} is down"
  detail: "${message}"
