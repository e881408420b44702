# The directory {{.Directory}} on two hosts, exported by the kernel's NFS server at {{.Address.Addr}}.
# On both of them, once:
#   apt-get install nfs-kernel-server && systemctl disable --now nfs-server nfsdcld rpc-statd
# A host has one such server, so it runs one such group at a time.
name: {{.Name}}
{{- if .Pair}}
pair: "{{.Pair}}"
{{- end}}
description: {{.Directory}} at {{.Address.Addr}} by NFS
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
- name: prepare
{{- if .Device}}
  after: [disk]
{{- end}}
  exec:
    # Client recovery state is stored with the data, so that clients can reclaim open files and locks
    # on the other host.
    start: |
      set -eu
      own={{.Directory}}/.nfsd
      mkdir -p "$own/clients" "$own/statd/sm" "$own/statd/sm.bak"
      chmod 700 "$own/clients"
      chown -R statd "$own/statd"
      modprobe -q nfsd || true
      mountpoint -q /proc/fs/nfsd || mount -t nfsd nfsd /proc/fs/nfsd
      mkdir -p /run/rpc_pipefs
      mountpoint -q /run/rpc_pipefs || mount -t rpc_pipefs rpc_pipefs /run/rpc_pipefs
- name: nfsdcld
  after: [prepare]
  exec: {async: true, start: exec nfsdcld --foreground --storagedir {{.Directory}}/.nfsd/clients}
- name: statd
  after: [prepare]
  exec: {async: true, start: exec rpc.statd --foreground --no-notify --state-directory-path {{.Directory}}/.nfsd/statd}
- name: mountd
  after: [prepare]
  exec: {async: true, start: exec rpc.mountd --foreground}
- name: nfsd
  after: [nfsdcld, statd, mountd]
  exec:
    # Clients identify the server by its host name, and lose their locks if that changes. They have a
    # 30 s grace period to reclaim them. No other client can open files until all have done so.
    start: |
      set -eu
      exportfs -o 'rw,sync,no_subtree_check,fsid=1' '{{.Client}}:{{.Directory}}'
      until rpcinfo -T udp 127.0.0.1 status >/dev/null; do sleep 0.2; done # statd, for the locks of NFS 3
      while :; do
        unshare --uts sh -c 'hostname {{.Name}} && exec rpc.nfsd --grace-time 30 --lease-time 15 8'
        # If nfsdcld is late, the kernel removes this pipe and serves without it. Locks would be lost.
        test -e /run/rpc_pipefs/nfsd/cld && break
        echo 'waiting for nfsdcld'
        rpc.nfsd 0
        sleep 1
      done
    stop: |
      rpc.nfsd 0
      exportfs -u '{{.Client}}:{{.Directory}}'
# The address is added last and removed first. During a failover clients get no reply, and retry: a server
# that runs and does not export the directory yet would return stale file handle errors.
- name: address
  after: [nfsd]
  address: {address: '{{.Address}}'}
# Resets stale connections: clients that wait for a reply would otherwise hang for minutes.
- name: clients
  after: [address]
  exec: {async: true, start: exec futago groups clients --address {{.Address.Addr}} --file {{.Directory}}/.nfsd/connections}
- name: notify
  after: [address]
  exec:
    # NFS 3 clients reclaim their locks when they are notified that the server has restarted.
    start: |
      sm-notify -f -v {{.Address.Addr}} -P {{.Directory}}/.nfsd/statd ||
        echo 'clients of NFS 3 lose their locks: {{.Address.Addr}} has no name in /etc/hosts or DNS'
monitors:
- name: mountd
  target: mountd
  process: {resource: mountd}
  restarts: 2
- name: export
  target: nfsd
  nfs: {directory: {{.Directory}}, server: '{{.Address.Addr}}'}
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
