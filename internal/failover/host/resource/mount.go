package resource

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// mount is a file system. That it is not to be seen any more does not mean that this host
// has let go of it: what is unmounted lazily, or is mounted in another name space, still
// writes. So it counts as stopped when no name space has it and the kernel gives the device
// to somebody else.
type mount struct {
	env Env
	def futago.GroupMount
	commands
	record atomic.Pointer[mountRecord] // nil unless the group has mounted it
}

func newMount(e Env, def *futago.GroupResource) Resource {
	if def.Mount == nil {
		return nil
	}
	m := &mount{env: e, def: *def.Mount}
	m.def.Path = filepath.Clean(m.def.Path)
	m.recall()
	return m
}

// mounted is a line of /proc/PID/mountinfo (proc_pid_mountinfo(5)).
type mounted struct {
	device string // its number, MAJOR:MINOR
	id     string
	parent string // the id of the mount that it is on
	root   string // the directory of the file system that it shows
	path   string
	source string
}

func mountsOf(pid string) (all []mounted, err error) {
	f, err := os.Open("/proc/" + pid + "/mountinfo")
	if err != nil {
		return nil, err
	}
	defer f.Close()
	s := bufio.NewScanner(f)
	s.Buffer(nil, 1<<20)
	for s.Scan() {
		fields := strings.Fields(s.Text())
		dash := slices.Index(fields, "-")
		if dash < 6 || len(fields) < dash+3 {
			continue
		}
		all = append(all, mounted{id: fields[0], parent: fields[1], root: unescape(fields[3]), device: fields[2], path: unescape(fields[4]), source: unescape(fields[dash+2])})
	}
	return all, s.Err()
}

// unescape undoes what the kernel does to spaces in paths.
func unescape(s string) string {
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace(s)
}

// here returns what is mounted on the path, the topmost.
func (m *mount) here() (at *mounted, err error) {
	all, err := mountsOf("self")
	for i := range all {
		if all[i].path == m.path() {
			at = &all[i]
		}
	}
	return at, err
}

// device is the number of the block device that is to be mounted; "" when it is none, or
// is named like UUID=….
func (m *mount) device() string { return number(m.node()) }

func number(node string) string {
	var st unix.Stat_t
	if unix.Stat(node, &st) != nil || st.Mode&unix.S_IFMT != unix.S_IFBLK {
		return ""
	}
	return fmt.Sprintf("%d:%d", unix.Major(st.Rdev), unix.Minor(st.Rdev))
}

// node is the path of the device.
func (m *mount) node() string {
	kind, value, named := strings.Cut(m.def.Device, "=")
	dir := map[string]string{"UUID": "by-uuid", "LABEL": "by-label", "PARTUUID": "by-partuuid", "PARTLABEL": "by-partlabel", "ID": "by-id"}[kind]
	if named && dir != "" {
		return filepath.Join("/dev/disk", dir, strings.Trim(value, `"`))
	}
	return m.def.Device
}

// resembles reports whether a mount is of the device that is defined. That of a btrfs has a number of its
// own, and is known by its source alone, which can have another name than the definition uses.
func (m *mount) resembles(at mounted) bool {
	if at.source == m.def.Device || at.source == m.node() || m.shows(at) {
		return true
	}
	device := m.device()
	return device != "" && (at.device == device || number(at.source) == device)
}

// Find implements [Resource].
func (m *mount) Find(context.Context) bool {
	at, err := m.here()
	if err != nil || at == nil || !m.is(*at) {
		return false
	}
	_ = m.remember(*at) // without the file, the next process recognises it in the same way
	return true
}

// target returns the mount point as it would appear among all mounts.
func (m *mount) target(all []mounted) string {
	if slices.ContainsFunc(all, func(at mounted) bool { return at.path == m.def.Path }) {
		return m.def.Path // resolving it would hang with its server
	}
	return resolved(m.def.Path)
}

// occupies reports whether the mount keeps another one from a path. An automount point mounts only when it is used.
func (at mounted) occupies(path string) bool { return at.path == path && at.source != automount }

func errOccupied(at mounted) error {
	return futago.Errorf(futago.CodeConflict, "%s is already mounted on %s", at.source, at.path).WithAction("unmount it, and remove it from /etc/fstab")
}

// Start implements [Resource].
func (m *mount) Start(ctx context.Context) error {
	m.refused.Store(true)
	all, err := mountsOf("self")
	if err != nil {
		return err
	}
	device, path := m.device(), m.target(all)
	for _, at := range all {
		switch {
		case at.path == path && m.resembles(at):
			m.refused.Store(false)
			return m.remember(at)
		case at.occupies(path):
			return errOccupied(at)
		case device != "" && m.resembles(at):
			return futago.Errorf(futago.CodeConflict, "%s is already mounted on %s", m.def.Device, at.path).
				WithAction("unmount it there, and remove it from /etc/fstab: the group mounts it")
		}
	}
	if err := os.MkdirAll(m.def.Path, 0o755); err != nil {
		return futago.Errorf(futago.CodeInvalid, "the directory to mount on").Wrap(err).WithAction("create it, or name another one")
	}
	args := []string{}
	if m.def.Type != "" {
		args = append(args, "-t", m.def.Type)
	}
	if m.def.Options != "" {
		args = append(args, "-o", m.def.Options)
	}
	if m.hasOption("rbind") {
		args = append(args, "--make-rslave") // or unmounting it would also unmount the originals
	}
	if err := m.remember(mounted{path: resolved(m.def.Path)}); err != nil {
		return err
	}
	m.refused.Store(false)
	_, err = m.run(ctx, "mount", append(args, "--", m.def.Device, m.def.Path)...)
	if err == nil {
		return m.rememberMounted()
	}
	e := futago.Errorf(futago.CodeUnavailable, "%s cannot be mounted", m.def.Device).Wrap(err)
	if strings.HasPrefix(m.node(), mirrorDevices) {
		return e.WithAction(mirrorCheck, m.node())
	}
	if device != "" {
		return e.WithAction("see dmesg on that host; while no host has it mounted, check it with: fsck %s", m.node())
	}
	return e.WithAction("see dmesg on that host, and whether %s can be reached from there", m.def.Device)
}

// busyTime is how long a file system may be in use before a stop in order has failed. What
// used it has just been stopped, and needs a moment to let go.
const busyTime = 3 * time.Second

// Stop implements [Resource].
func (m *mount) Stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, busyTime)
	defer cancel()
	return m.unmount(ctx, nil, func(obstacle) {})
}

// Force implements [Resource].
func (m *mount) Force(ctx context.Context) error {
	// A server that does not answer is given up; disks make no difference.
	return m.unmount(ctx, []string{"--force"}, func(at obstacle) {
		pids := at.users()
		if len(pids) > 0 {
			m.env.Logger.Warn("killing processes that use the file system", "path", at.path, "processes", describe(pids))
		}
		for _, pid := range pids {
			_ = unix.Kill(pid, unix.SIGKILL) // it may have ended
		}
		if at.sharesDevice {
			return
		}
		// Services with mounts of their own have a copy, and containers.
		for _, c := range copies(at.device) {
			if err := m.unmountCopy(ctx, c); err != nil {
				m.env.Logger.Warn("a copy of the mount in another namespace stays", "process", c.pid, "err", err)
			}
		}
	})
}

// unmount unmounts until nothing is left, with options of umount, and calls busy each time when it is
// in use.
func (m *mount) unmount(ctx context.Context, options []string, busy func(obstacle)) error {
	if m.refused.Load() {
		return nil
	}
	device := m.device()
	var last error
	for pause := firstLook; ; pause = min(2*pause, lastLook) {
		at, err := m.here()
		if err == nil && at != nil && !m.is(*at) {
			at = nil // something else is there now, which is not the group's
		}
		target := obstacle{mounted{device: device, path: m.def.Path}, m.bind()}
		if at != nil {
			device = at.device
			target, err = m.unmountOne(ctx, *at, options)
		} else if err == nil {
			if err = m.idle(ctx); err == nil { // else a mount may still come
				err = m.released(device)
			}
		}
		if err != nil && ctx.Err() != nil && last != nil {
			err = last // which says more than that there was no time
		}
		last = err
		if err == nil && at == nil {
			return m.forget()
		}
		if err == nil {
			continue
		}
		busy(target)
		select {
		case <-ctx.Done():
			e := futago.Errorf(futago.CodeUnavailable, "%s cannot be unmounted", target.path).Wrap(err)
			pids := target.users()
			if len(pids) > 0 {
				return e.WithAction("it is used by %s", describe(pids))
			}
			return e.WithAction("no process uses it; look for NFS exports, swap files, loop devices and mounts below it")
		case <-time.After(pause):
		}
	}
}

// released returns an error when this host still has the device mounted anywhere.
func (m *mount) released(device string) error {
	if m.bind() || device == "" || strings.HasPrefix(device, "0:") && m.device() == "" {
		// No disk: no number tells it apart from others for long, and it may be mounted on many
		// hosts.
		return nil
	}
	if c := copies(device); len(c) > 0 {
		return futago.Errorf(futago.CodeConflict, "%s is still mounted on %s in the namespace of process %s", m.def.Device, c[0].path, c[0].pid)
	}
	f, err := os.OpenFile(m.node(), os.O_RDONLY|unix.O_EXCL|unix.O_CLOEXEC, 0)
	switch {
	case errors.Is(err, unix.EBUSY):
		return futago.Errorf(futago.CodeConflict, "the kernel still uses %s", m.def.Device)
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, unix.ENXIO), errors.Is(err, unix.ENOMEDIUM):
		return nil // the device has left this host
	case errors.Is(err, unix.EMEDIUMTYPE):
		return nil // a secondary DRBD device, which nothing can have open
	case err != nil:
		return err
	}
	return f.Close()
}

// elsewhere is a mount in the name space of another process.
type elsewhere struct{ pid, path string }

// copies returns where other name spaces have a block device mounted.
func copies(device string) (all []elsewhere) {
	if device == "" || strings.HasPrefix(device, "0:") {
		return nil
	}
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil
	}
	own, _ := os.Readlink("/proc/self/ns/mnt")
	seen := map[string]bool{own: true}
	for _, e := range entries {
		ns, err := os.Readlink("/proc/" + e.Name() + "/ns/mnt")
		if err != nil || e.Name() == "self" || e.Name() == "thread-self" || seen[ns] {
			continue
		}
		seen[ns] = true
		mounts, _ := mountsOf(e.Name()) // the process may have ended
		for _, at := range mounts {
			if at.device == device {
				all = append(all, elsewhere{e.Name(), at.path})
			}
		}
	}
	return all
}

// State implements [Resource].
func (m *mount) State() State {
	if at, err := m.here(); err == nil && (at == nil || !m.is(*at)) {
		return State{Problem: m.def.Path + " is no longer mounted"}
	}
	return State{}
}
