# The share {{.Share}} on two hosts, at {{.Address.Addr}}. On both of them, once:
#   apt-get install samba && systemctl disable --now smbd nmbd
#   useradd --uid NUMBER NAME       for each user of the share, with the same UID on both
# While the group runs, on its host, for each of them:
#   smbpasswd -c {{.Directory}}/.samba/smb.conf -a NAME
name: {{.Name}}
{{- if .Pair}}
pair: "{{.Pair}}"
{{- end}}
description: share {{.Share}} at {{.Address.Addr}}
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
    # State that must survive a failover is stored with the data: accounts, the server's identity, smb.conf. It is
    # written once; you can edit it afterwards.
    start: |
      set -eu
      umask 077
      own={{.Directory}}/.samba run=/run/samba-{{.Name}}
      mkdir -p "$own/private" "$own/state" "$own/cache" "$run/ncalrpc"
      chmod 755 "$run" "$run/ncalrpc"
      if [ ! -e "$own/smb.conf" ]; then
        cat >"$own/smb.new" <<END
      [global]
        server role = standalone server
        # Accounts belong to this name, whichever host serves.
        netbios name = {{.NetBIOS}}
        disable netbios = yes
        private dir = $own/private
        state directory = $own/state
        cache directory = $own/cache
        lock directory = $run
        pid directory = $run
        ncalrpc dir = $run/ncalrpc
        log file = /var/log/samba/{{.Name}}.log
        max log size = 1000
        load printers = no
        disable spoolss = yes
      [{{.Share}}]
        path = {{.Directory}}
        read only = no
        veto files = /.samba/lost+found/
      END
        mv "$own/smb.new" "$own/smb.conf"
      fi
      # The monitor has an account of its own.
      if [ ! -e "$own/monitor" ]; then
        password=$(head -c 18 /dev/urandom | base64)
        printf '%s\n%s\n' "$password" "$password" | smbpasswd -c "$own/smb.conf" -s -a {{.User}}
        printf '%s\n' "$password" >"$own/monitor.new"
        mv "$own/monitor.new" "$own/monitor"
      fi
- name: smbd
  after: [settings]
  start_timeout: 4s
  stop_timeout: 5s
  exec:
    async: true
    # It serves only the group's address, and listens before that is added: a client that is
    # refused would wait for seconds before it retries. So other groups can have an smbd here too.
    start: |
      if other=$(ss -Hltnp 'sport = :445' | grep -F -e ' {{.Host}}:445 ' -e ' 0.0.0.0:445 ' -e ' *:445 ' -e ' [::]:445 '); then
        echo "another server is already running and must be stopped first: $other"
        exit 1
      fi
      echo 1 >/proc/sys/net/{{.Family}}/ip_nonlocal_bind
      exec smbd --foreground --no-process-group --configfile={{.Directory}}/.samba/smb.conf \
        --option='interfaces={{.Address}}' --option='bind interfaces only=yes'
- name: listening
  after: [smbd]
  start_timeout: 20s
  exec:
    start: until ss -Hltn 'src {{.Host}} sport = :445' | grep -q .; do sleep 0.05; done
# The address is added last and removed first. During a failover clients get no reply, and retry.
- name: address
  after: [listening]
  address: {address: '{{.Address}}'}
# Resets stale connections: clients that wait for a reply would otherwise hang for minutes.
- name: clients
  after: [address]
  exec: {async: true, start: exec futago groups clients --address {{.Address.Addr}} --file {{.Directory}}/.samba/connections}
monitors:
- name: smbd
  target: smbd
  process: {resource: smbd}
  restarts: 2
- name: share
  target: smbd
  samba: {share: {{.Share}}, server: '{{.Address.Addr}}', user: {{.User}}, password_file: {{.Directory}}/.samba/monitor}
  interval: 5s
  retries: 1
  restarts: 1
{{- if .Device}}
# A hung, read-only or full file system only raises an alert, because the other host would get the same one.
- name: writable
  disk: {directory: {{.Directory}}/.samba, min_free: 1048576}
  timeout: 35s
  moves: 0
{{- end}}
