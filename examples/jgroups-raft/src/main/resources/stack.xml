<!--
  The protocols that jgroups-raft recommends, with two changes. TCP replaces UDP, because Schism's local partitions
  cannot block UDP. Failure detection and merging take seconds instead of the default 40 s and 30 s.
  JgroupsStore sets the system properties.
-->
<config xmlns="urn:org:jgroups">
  <TCP bind_addr="${host}" bind_port="${peer-port}" port_range="0"
       external_addr="${advertised-host}" external_port="${advertised-port}"
       tcp_nodelay="true" diag.enabled="false"/>
  <TCPPING initial_hosts="${peers}" port_range="0"/>
  <MERGE3 min_interval="500" max_interval="1500"/>
  <FD_ALL3 timeout="${suspect-ms}" interval="300"/>
  <VERIFY_SUSPECT timeout="500"/>
  <pbcast.NAKACK2 xmit_interval="500" use_mcast_xmit="false"/>
  <UNICAST3 xmit_interval="500" conn_expiry_timeout="0"/>
  <pbcast.STABLE/>
  <raft.NO_DUPES/>
  <pbcast.GMS join_timeout="2000" print_local_addr="false"/>
  <UFC/>
  <MFC/>
  <FRAG4/>
  <raft.ELECTION/>
  <raft.RAFT raft_id="${id}" members="${members}" log_dir="${data}"
             log_use_fsync="${fsync}" max_log_size="${snapshot-bytes}"/>
  <raft.REDIRECT/>
</config>
