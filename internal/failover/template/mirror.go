package template

import (
	"bytes"
	"cmp"
	"fmt"
	"net/netip"
	"path"
	"strings"

	"github.com/futago/futago/internal/failover/drbd"
	"github.com/futago/futago/internal/futago"
)

const (
	firstMirrorPort = 7788
	maxMinor        = 255
)

// mounted is the device that the group mounts, or "".
func (v Values) mounted() string {
	if v.Mirror != "" {
		return fmt.Sprint("/dev/drbd", v.Minor)
	}
	return v.Device
}

func (v Values) checkMirror() error {
	switch {
	case strings.ContainsAny(v.Mirror, "/="):
		return futago.Errorf(futago.CodeInvalid, "%q cannot be used in a template", v.Mirror)
	case v.Minor < 0 || v.Minor > maxMinor:
		return futago.Errorf(futago.CodeInvalid, "the minor number must be from 0 to %d", maxMinor)
	}
	return nil
}

type mirrorHost struct {
	Name, Disk string
	Address    netip.AddrPort
}

// WriteMirror returns the DRBD configuration that mirrors Device between two hosts, each given as NAME=ADDRESS.
// Device is one path for both, or two in the hosts' order with a comma between them.
func WriteMirror(v Values, hosts []string) ([]byte, error) {
	v = v.Settled()
	v.Mirror = cmp.Or(v.Mirror, v.Name)
	disks := strings.Split(v.Device, ",")
	for _, disk := range disks {
		v.Device = disk
		if err := v.check(); err != nil {
			return nil, err
		}
		if len(disks) > 2 || !path.IsAbs(disk) || strings.HasPrefix(disk, "/dev/drbd") { // a sample value could get a disk erased
			return nil, futago.Errorf(futago.CodeInvalid, "name each host's empty disk with --device, such as /dev/disk/by-id/FIRST,/dev/disk/by-id/SECOND")
		}
	}
	var pair []mirrorHost
	for i, host := range hosts {
		name, text, _ := strings.Cut(host, "=")
		address, err := netip.ParseAddr(text)
		if err == nil && plain.MatchString(name) {
			pair = append(pair, mirrorHost{name, disks[i%len(disks)], netip.AddrPortFrom(address, uint16(firstMirrorPort+v.Minor))}) //nolint:gosec // checked above
		}
	}
	if len(hosts) != 2 || len(pair) != 2 || pair[0].Name == pair[1].Name || pair[0].Address == pair[1].Address {
		return nil, futago.Errorf(futago.CodeInvalid, "name two hosts with --hosts, such as alpha=10.0.0.1,beta=10.0.0.2")
	}
	var b bytes.Buffer
	err := templates().ExecuteTemplate(&b, "drbd.res", struct {
		Values
		Hosts            []mirrorHost
		Mounted, Handler string
	}{v, pair, v.mounted(), drbd.Handler()})
	return b.Bytes(), err
}
