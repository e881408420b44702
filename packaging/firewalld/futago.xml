<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Futago manager</short>
  <description>The console and API, the receivers of syslog, SNMP traps and events, and the links between managers.</description>
  <port protocol="udp" port="162"/>
  <port protocol="tcp" port="514"/>
  <port protocol="udp" port="514"/>
  <port protocol="tcp" port="6514"/>
  <port protocol="tcp" port="7700"/>
  <port protocol="tcp" port="7701"/>
  <port protocol="tcp" port="7704"/>
  <port protocol="tcp" port="7706"/>
  <port protocol="tcp" port="8082"/>
  <port protocol="tcp" port="8083"/>
</service>
