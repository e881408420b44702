package resource

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// automount is the source of systemd's placeholder for a mount on demand.
const automount = "systemd-1"

// mountRecord is what the group has mounted, as the kernel names it.
type mountRecord struct {
	By   process.ID `json:"by"`
	Path string     `json:"path"`
	// Device and Root are empty while the mount command runs. The path was free before it.
	Device string `json:"device,omitempty"`
	Root   string `json:"root,omitempty"`
	// Own is false for a mount that the group has found in place.
	Own bool `json:"own,omitempty"`
}

func (m *mount) file() string { return filepath.Join(m.env.Dir, m.env.key()+".mount") }

// recall reads the record of an earlier process.
func (m *mount) recall() {
	var r mountRecord
	b, err := atomicfile.ReadSummed(m.file())
	if err == nil && json.Unmarshal(b, &r) == nil && r.By.SameBoot() {
		m.record.Store(&r)
	}
}

func (m *mount) remember(at mounted) error {
	last := m.record.Load()
	own := at.device == "" || last != nil && last.Own
	r := &mountRecord{By: process.Self(), Path: at.path, Device: at.device, Root: at.root, Own: own}
	m.record.Store(r)
	b, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return atomicfile.WriteSummed(m.file(), b, 0o600)
}

// rememberMounted records the result of the mount command, which can succeed without one (nofail).
func (m *mount) rememberMounted() error {
	at, err := m.here()
	if err != nil {
		return err
	}
	if at == nil {
		return futago.Errorf(futago.CodeUnavailable, "%s cannot be mounted", m.def.Device)
	}
	return m.remember(*at)
}

func (m *mount) forget() error {
	m.record.Store(nil)
	if err := os.Remove(m.file()); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// path is the mount point as the kernel names it.
func (m *mount) path() string {
	r := m.record.Load()
	if r == nil {
		return m.def.Path
	}
	return r.Path
}

// is reports whether the mount on the path is the group's.
func (m *mount) is(at mounted) bool {
	r := m.record.Load()
	switch {
	case r == nil:
		return m.resembles(at)
	case r.Device == "":
		return at.source != automount
	}
	return at.device == r.Device && at.root == r.Root
}

// shows reports whether a bind or loop mount has the defined directory or image as its source.
func (m *mount) shows(at mounted) bool {
	if m.bind() {
		return sameFile(m.def.Device, at.path)
	}
	image, err := os.ReadFile("/sys/dev/block/" + at.device + "/loop/backing_file")
	return err == nil && sameFile(m.def.Device, strings.TrimSpace(string(image)))
}

func (m *mount) bind() bool { return m.hasOption("bind") || m.hasOption("rbind") }

func (m *mount) hasOption(name string) bool {
	return slices.Contains(strings.Split(m.def.Options, ","), name)
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}

// resolved follows the symbolic links in a path, if it exists.
func resolved(path string) string {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return path
	}
	return target
}
