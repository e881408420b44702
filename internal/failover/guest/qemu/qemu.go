// Package qemu is the communication layer of guest probes for QEMU: both ends of the two
// channels, the kernel's console, QMP, and the devices that a guest needs for them.
//
// A host finds a guest by its sockets in one directory: NAME.serial, or NAME.doorbell with
// the file NAME.ring; NAME.console; NAME.qmp.
package qemu

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// The channels.
const (
	// Serial is a virtio-serial port.
	Serial = "serial"
	// Ring carries the guest's data in shared memory. A virtio-serial port is its doorbell,
	// and carries the host's requests.
	Ring = "ring"
)

const (
	doorbell   = "doorbell"
	console    = "console"
	monitor    = "qmp"
	portPrefix = "org.futago."

	ringBytes     = 1 << 20
	maxSocketPath = 107
)

// BootParameters make the guest's kernel print exits and panics on the virtio console.
const BootParameters = "console=hvc0 tp_printk loglevel=5"

// Subdirectory is the Dir in an agent's data directory, and in the run directory of failover groups.
const Subdirectory = "guests"

// Dir is the directory of a host's guest sockets.
type Dir string

func (d Dir) path(name, suffix string) string { return filepath.Join(string(d), name+"."+suffix) }

func (d Dir) check(name string) error {
	switch path := d.path(name, doorbell); {
	case !futago.FacilityID(name).Valid():
		return futago.Errorf(futago.CodeInvalid, "%q is not a valid node ID", name)
	case len(path) > maxSocketPath:
		return futago.Errorf(futago.CodeInvalid, "the socket path %s exceeds %d bytes", path, maxSocketPath).WithAction("use a shorter node ID or directory")
	}
	return nil
}

// Flags returns the QEMU options that a guest needs, as pairs of flag and value.
func (d Dir) Flags(name, channel string) ([]string, error) {
	file := func(suffix string) string { return strings.ReplaceAll(d.path(name, suffix), ",", ",,") }
	socket := func(suffix string) string {
		return fmt.Sprintf("socket,id=futago-%s,path=%s,server=on,wait=off", suffix, file(suffix))
	}
	port, flags := Serial, []string{"-device", "virtio-serial-pci,id=futago"}
	if channel == Ring {
		port = doorbell
		flags = append(flags,
			"-object", fmt.Sprintf("memory-backend-file,id=futago-ring,mem-path=%s,size=%d,share=on", file(Ring), ringBytes),
			"-device", "ivshmem-plain,memdev=futago-ring")
	}
	return append(flags,
		"-chardev", socket(port), "-device", fmt.Sprintf("virtserialport,bus=futago.0,chardev=futago-%s,name=%s", port, portPrefix+port),
		"-chardev", socket(console), "-device", "virtconsole,bus=futago.0,chardev=futago-console",
		"-chardev", socket(monitor), "-mon", "chardev=futago-qmp,mode=control",
		"-device", "pvpanic-pci"), d.check(name)
}

// LibvirtXML returns the elements that a domain needs inside <devices>. Libvirt owns QMP, so
// the host learns of a panic from the console, and from the domain's on_crash action.
func (d Dir) LibvirtXML(name string) (string, error) {
	escape := strings.NewReplacer("&", "&amp;", "<", "&lt;", "'", "&apos;")
	file := func(suffix string) string { return escape.Replace(d.path(name, suffix)) }
	return fmt.Sprintf(`<channel type='unix'>
  <source mode='bind' path='%s'/>
  <target type='virtio' name='%s'/>
</channel>
<console type='unix'>
  <source mode='bind' path='%s'/>
  <target type='virtio'/>
</console>
<panic model='isa'/>
`, file(Serial), portPrefix+Serial, file(console)), d.check(name)
}
