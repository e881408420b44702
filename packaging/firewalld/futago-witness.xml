<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Futago witness</short>
  <description>The witness, which decides which manager continues.</description>
  <port protocol="tcp" port="7702"/>
</service>
