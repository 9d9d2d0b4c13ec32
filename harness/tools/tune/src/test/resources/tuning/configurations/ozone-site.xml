<?xml version="1.0" encoding="UTF-8"?>
<?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
<configuration>
  <!-- <property><name>ozone.om.ratis.minimum.timeout</name><value>9s</value></property> -->
  <property><name>ozone.om.nodes.cluster1</name><value>om1,om2,om3,om4,om5</value></property>
  <property><name>ozone.scm.nodes.cluster1</name><value>scm1,scm2,scm3</value></property>
  <property><name>hdds.heartbeat.interval</name><value>30s</value></property>
  <property>
    <value>3s</value>
    <description>The leader's timeout.</description>
    <name>ozone.om.ratis.minimum.timeout</name>
  </property>
</configuration>
