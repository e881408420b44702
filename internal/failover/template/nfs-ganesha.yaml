# The directory {{.Directory}} on two hosts, exported by nfs-ganesha in NFS 4 at {{.Address.Addr}}.
# On both of them, once:
#   apt-get install nfs-ganesha nfs-ganesha-vfs && systemctl disable --now nfs-ganesha
name: {{.Name}}
{{- if .Pair}}
pair: "{{.Pair}}"
{{- end}}
description: {{.Directory}} at {{.Address.Addr}} by nfs-ganesha
resources:
{{- if .Mirror}}
- name: mirror
  drbd: {resource: {{.Mirror}}}
{{- end}}
{{- if .Device}}
- name: disk
{{- if .Mirror}}
  after: [mirror]
{{- end}}
  mount: {device: '{{.Device}}', path: {{.Directory}}}
{{- end}}
- name: settings
{{- if .Device}}
  after: [disk]
{{- end}}
  exec:
    # Client recovery state is stored with the data, so that clients can reclaim open files on the other
    # host within the 30 s grace period. The settings are written once; you can edit them afterwards.
    start: |
      set -eu
      umask 077
      own={{.Directory}}/.nfsd
      mkdir -p "$own/clients"
      [ -e "$own/ganesha.conf" ] && exit
      cat >"$own/ganesha.new" <<END
      NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Bind_addr = {{.Address.Addr}}; }
      NFSv4 { Grace_Period = 30; Lease_Lifetime = 15; RecoveryBackend = fs; RecoveryRoot = $own/clients; }
      EXPORT {
        Export_Id = 1; Path = {{.Directory}}; Pseudo = {{.Directory}};
        Protocols = 4; Transports = TCP; SecType = sys; Squash = root_squash;
        CLIENT { Clients = {{.Network}}; Access_Type = RW; }
        FSAL { Name = VFS; }
      }
      END
      mv "$own/ganesha.new" "$own/ganesha.conf"
- name: ganesha
  after: [settings]
  start_timeout: 4s
  stop_timeout: 5s
  exec:
    async: true
    # The server listens before the address is added.
    start: |
      if other=$(ss -Hltnp 'sport = :2049' | grep -F -e ' {{.Host}}:2049 ' -e ':{{.Address.Addr}}]:2049 ' -e ' 0.0.0.0:2049 ' -e ' *:2049 ' -e ' [::]:2049 '); then
        echo "another server is already running and must be stopped first: $other"
        exit 1
      fi
      echo 1 >/proc/sys/net/{{.Family}}/ip_nonlocal_bind
      exec ganesha.nfsd -F -L /var/log/ganesha/{{.Name}}.log -f {{.Directory}}/.nfsd/ganesha.conf -p /run/ganesha-{{.Name}}.pid
- name: listening
  after: [ganesha]
  start_timeout: 20s
  exec:
    start: until ss -Hltn 'sport = :2049' | grep -q .; do sleep 0.05; done
# The address is added last and removed first. During a failover clients get no reply, and retry.
- name: address
  after: [listening]
  address: {address: '{{.Address}}'}
# Resets stale connections: clients that wait for a reply would otherwise hang for minutes.
- name: clients
  after: [address]
  exec: {async: true, start: exec futago groups clients --address {{.Address.Addr}} --file {{.Directory}}/.nfsd/connections}
monitors:
- name: ganesha
  target: ganesha
  process: {resource: ganesha}
  restarts: 2
- name: export
  target: ganesha
  nfs: {directory: {{.Directory}}, server: '{{.Address.Addr}}', port: 2049}
  interval: 5s
  retries: 1
  restarts: 1
{{- if .Device}}
# A hung, read-only or full file system only raises an alert, because the other host would get the same one.
- name: writable
  disk: {directory: {{.Directory}}/.nfsd, min_free: 1048576}
  timeout: 35s
  moves: 0
{{- end}}
