package supervise

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// cgroupRoots are where the hierarchies of control groups are mounted: version 2
// alone, version 2 beside version 1, and version 1's for memory.
const (
	cgroupRoot   = "/sys/fs/cgroup"
	cgroupHybrid = "/sys/fs/cgroup/unified"
	cgroupMemory = "/sys/fs/cgroup/memory"
)

// Cgroup is a control group (version 2) for one process and what that starts. The zero
// value is none.
type Cgroup struct {
	Path string
	Dir  *os.File // open while a process is being started
}

// openCgroup makes a group whose path begins so. It kills what is in older ones:
// a controller that was killed has left it.
func openCgroup(prefix string) (c Cgroup, err error) {
	old, err := filepath.Glob(prefix + "-*")
	if err != nil {
		return c, err
	}
	for _, path := range old {
		if err := (Cgroup{Path: path}).Kill(); err != nil {
			return c, futago.Errorf(futago.CodeIncompatible, "kill what is left in control group %s", path).Wrap(err).
				WithAction("use no control group on kernels before 5.14")
		}
		_ = os.Remove(path) // next time, when they are still ending
	}
	return NewCgroup(prefix + "-")
}

// NewCgroup makes an empty group whose path begins so. Close its Dir when the process has
// been started in it.
func NewCgroup(prefix string) (c Cgroup, err error) {
	// Always a new one: some kernels since 6.14 kill each process that is started in
	// a group whose processes have been killed once.
	if c.Path, err = os.MkdirTemp(filepath.Dir(prefix), filepath.Base(prefix)+"*"); err != nil {
		return c, futago.Errorf(futago.CodeForbidden, "control group").Wrap(err).
			WithAction("set Delegate=yes in the unit of this service, or use no control group")
	}
	c.Dir, err = os.Open(c.Path)
	return c, err
}

// take moves a process into the group. What it has started before stays outside.
func (c Cgroup) take(pid int) error {
	if err := os.WriteFile(filepath.Join(c.Path, "cgroup.procs"), fmt.Append(nil, pid), 0); err != nil {
		return futago.Errorf(futago.CodeForbidden, "control group").Wrap(err).WithAction("set Delegate=yes in the controller's unit")
	}
	return nil
}

// Kill kills all processes in the group, whatever they did to leave each other.
func (c Cgroup) Kill() error {
	if c.Path == "" {
		return nil
	}
	f, err := os.OpenFile(filepath.Join(c.Path, "cgroup.kill"), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = f.WriteString("1")
	return err
}

// DelegatedCgroup returns the path for control groups of that name below that of
// this process, for [Options], or "" when systemd has not delegated it
// (Delegate=yes) or the kernel is older than 5.14.
func DelegatedCgroup(name string) string {
	for _, g := range controlGroups(os.Getpid()) {
		if g.version == 2 && delegated(g.dir) {
			if _, err := os.Stat(filepath.Join(g.dir, "cgroup.kill")); err == nil {
				return filepath.Join(g.dir, name)
			}
		}
	}
	return ""
}

func delegated(dir string) bool {
	for _, attr := range []string{"trusted.delegate", "user.delegate"} {
		var v [1]byte
		if n, err := unix.Getxattr(dir, attr, v[:]); err == nil && string(v[:n]) == "1" {
			return true
		}
	}
	return false
}

// controlGroup is one that a process is in.
type controlGroup struct {
	version int
	dir     string
}

// controlGroups returns the process's groups of version 2 and for memory.
func controlGroups(pid int) (all []controlGroup) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	if err != nil {
		return nil
	}
	for line := range strings.Lines(string(b)) { // like 0::/system.slice/futago.service
		f := strings.SplitN(strings.TrimSuffix(line, "\n"), ":", 3)
		switch {
		case len(f) != 3:
		case f[0] == "0":
			root := cgroupRoot
			if _, err := os.Stat(cgroupHybrid); err == nil {
				root = cgroupHybrid
			}
			all = append(all, controlGroup{2, filepath.Join(root, f[2])})
		case f[1] == "memory":
			all = append(all, controlGroup{1, filepath.Join(cgroupMemory, f[2])})
		}
	}
	return all
}

// memoryKills is the kernel's count of the processes that it killed in a control
// group because memory ran out, that of the host or that of the group. It counts
// before it kills.
type memoryKills struct {
	file   string
	before uint64
}

// watchMemory finds the count for a process and notes it.
func watchMemory(pid int) memoryKills {
	for _, g := range controlGroups(pid) {
		name := "memory.events"
		if g.version == 1 {
			name = "memory.oom_control"
		}
		// A group of the process's own has no memory controller, that of its unit has.
		for _, dir := range []string{g.dir, filepath.Dir(g.dir)} {
			m := memoryKills{file: filepath.Join(dir, name)}
			if n, ok := m.count(); ok {
				m.before = n
				return m
			}
		}
	}
	return memoryKills{}
}

func (m memoryKills) count() (uint64, bool) {
	b, err := os.ReadFile(m.file)
	if err != nil {
		return 0, false
	}
	for line := range strings.Lines(string(b)) {
		if v, ok := strings.CutPrefix(line, "oom_kill "); ok {
			n, err := strconv.ParseUint(strings.TrimSpace(v), 10, 64)
			return n, err == nil
		}
	}
	return 0, false
}

// more reports whether the kernel has killed since the beginning.
func (m memoryKills) more() bool {
	n, ok := m.count()
	return ok && n > m.before
}
