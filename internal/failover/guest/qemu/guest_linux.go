package qemu

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// OpenGuest opens the guest's end of whichever channel the machine has. It outlasts the
// host's connections.
func OpenGuest() (io.ReadWriteCloser, error) {
	if f, err := openPort(Serial); !errors.Is(err, os.ErrNotExist) {
		return f, err
	}
	bell, err := openPort(doorbell)
	if errors.Is(err, os.ErrNotExist) {
		return nil, errors.New("this machine has no probe channel; add the devices that futago guest devices prints")
	} else if err != nil {
		return nil, err
	}
	memory, err := findRing()
	if err != nil {
		return nil, errors.Join(err, bell.Close())
	}
	return &ringWriter{ReadWriteCloser: bell, ring: memory}, nil
}

func attribute(dir, name string) string {
	b, _ := os.ReadFile(filepath.Join(dir, name)) // a missing one matches nothing
	return strings.TrimSpace(string(b))
}

// openPort needs no udev.
func openPort(name string) (io.ReadWriteCloser, error) {
	ports, _ := filepath.Glob("/sys/class/virtio-ports/*") // the pattern is valid
	for _, dir := range ports {
		if attribute(dir, "name") == portPrefix+name {
			f, err := os.OpenFile("/dev/"+filepath.Base(dir), os.O_RDWR, 0)
			return port{f}, err
		}
	}
	return nil, os.ErrNotExist
}

// port waits while no host is connected, which the driver reports as end of file.
type port struct{ *os.File }

func (p port) Read(b []byte) (int, error) {
	for {
		if n, err := p.File.Read(b); !errors.Is(err, io.EOF) {
			return n, err
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// findRing returns the ivshmem device that a host has marked. Others may belong to other software.
func findRing() (ring, error) {
	devices, _ := filepath.Glob("/sys/bus/pci/devices/*") // the pattern is valid
	for _, dir := range devices {
		if attribute(dir, "vendor") != "0x1af4" || attribute(dir, "device") != "0x1110" {
			continue
		}
		if attribute(dir, "enable") == "0" {
			_ = os.WriteFile(filepath.Join(dir, "enable"), []byte("1"), 0) // the firmware has usually enabled it
		}
		if r, err := mapRing(filepath.Join(dir, "resource2")); err == nil {
			if r.word(atMagic).Load() == ringMagic {
				return r, nil
			}
			_ = unix.Munmap(r)
		}
	}
	return nil, errors.New("no host has initialised the shared-memory ring yet")
}
