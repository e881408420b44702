# Save this as /etc/drbd.d/{{.Mirror}}.res on both hosts.
# These commands create the mirror, and ERASE each host's disk below.
# On both hosts:
#   modprobe drbd && drbdadm create-md {{.Mirror}} && drbdadm up {{.Mirror}}
# Then on one host:
#   drbdadm wait-connect {{.Mirror}} && drbdadm primary --force {{.Mirror}}
#   mkfs.ext4 {{.Mounted}} && drbdadm secondary {{.Mirror}}
# Leave drbd.service disabled: Futago brings the resource up.
resource {{.Mirror}} {
  device {{.Mounted}};
  meta-disk internal;
  net {
    protocol C;
    # A lost peer is noticed within 6 s. The timeouts are in tenths of a second.
    timeout 30;
    ping-timeout 20;
    ping-int 4;
    connect-int 4;
    # A standby whose disk hangs is disconnected after 7 timeouts.
    ko-count 7;
    # For drbdadm verify {{.Mirror}}.
    verify-alg sha256;
  }
  disk {
    fencing resource-and-stonith;
    on-io-error detach;
    # A resynchronisation yields to applications only above this rate.
    c-min-rate 20M;
    c-fill-target 1M;
  }
  handlers {
    fence-peer "{{.Handler}}";
  }
{{- range .Hosts}}
  on {{.Name}} {
    disk "{{.Disk}}";
    address {{if .Address.Addr.Is6}}ipv6 {{end}}{{.Address}};
  }
{{- end}}
}
