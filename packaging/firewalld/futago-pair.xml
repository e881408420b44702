<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Futago pair</short>
  <description>The link between the two nodes of a pair, which run failover groups.</description>
  <port protocol="tcp" port="7706"/>
</service>
