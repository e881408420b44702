package resource

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/runstate"
)

// family is all processes that a resource has started, whatever they did to leave each
// other. They are in control groups of their own. Where there are none, they are told by
// the environment that they were started with; a program that was given another one is not
// found then.
type family struct {
	cgroup string // how their paths begin, "" for none
	marks  []string
	// only, if set, limits the family to the trees of these processes.
	only map[int]bool
}

func newFamily(e *Env) family {
	f := family{marks: e.marks()}
	if e.Cgroup != "" {
		f.cgroup = e.Cgroup + "+" + e.key() + "+"
	}
	return f
}

// start starts a process as one of the family.
func (f family) start(cmd *exec.Cmd) error {
	if f.cgroup != "" {
		c, err := supervise.NewCgroup(f.cgroup)
		if err != nil {
			return err
		}
		defer c.Dir.Close()
		cmd.SysProcAttr.UseCgroupFD, cmd.SysProcAttr.CgroupFD = true, int(c.Dir.Fd())
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	runstate.Deprioritize(cmd.Process.Pid)
	// The kernel spares this process when memory runs out, and would spare what it starts.
	// That may have ended already.
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", cmd.Process.Pid), []byte("0"), 0)
	return nil
}

// groups returns the control groups that the family has.
func (f family) groups() (dirs []string, err error) {
	top, name := filepath.Split(f.cgroup)
	entries, err := os.ReadDir(top)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), name) {
			dirs = append(dirs, filepath.Join(top, e.Name()))
		}
	}
	return dirs, err
}

// members returns the processes that have not ended. Empty control groups are removed. After
// an error there may be more.
func (f family) members() (pids []int, err error) {
	if f.only != nil {
		return f.selected()
	}
	if f.cgroup == "" {
		return f.marked()
	}
	groups, err := f.groups()
	for _, dir := range groups {
		in, gerr := within(dir)
		pids, err = append(pids, in...), errors.Join(err, gerr)
		_ = os.Remove(dir) // which a group refuses that is not empty
	}
	return pids, err
}

// within returns the processes in a control group and in those below it; none when it does not
// exist.
func within(group string) (pids []int, err error) {
	err = filepath.WalkDir(group, func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) || err == nil && !d.IsDir() {
			return nil
		}
		if err != nil {
			return err
		}
		b, err := os.ReadFile(filepath.Join(path, "cgroup.procs"))
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENODEV) {
			return nil
		}
		for s := range strings.FieldsSeq(string(b)) {
			pid, perr := strconv.Atoi(s)
			err = errors.Join(err, perr)
			pids = append(pids, pid)
		}
		return err
	})
	return pids, err
}

// marked finds the processes by their environment.
func (f family) marked() (pids []int, err error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		pid, no := strconv.Atoi(e.Name())
		if no != nil || pid == os.Getpid() {
			continue
		}
		b, none := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
		// It may have ended, or belong to the kernel or to somebody whom this process has no
		// power over.
		if none != nil && !errors.Is(none, fs.ErrNotExist) && !errors.Is(none, unix.ESRCH) && !errors.Is(none, fs.ErrPermission) {
			err = errors.Join(err, none)
		}
		if len(b) == 0 {
			continue
		}
		vars := strings.Split(string(b), "\x00")
		if slices.ContainsFunc(f.marks, func(m string) bool { return !slices.Contains(vars, m) }) {
			continue
		}
		pids = append(pids, pid)
	}
	return pids, err
}

// signal sends a signal to all members.
func (f family) signal(s unix.Signal) error {
	if s == unix.SIGKILL && f.cgroup != "" && f.only == nil {
		groups, err := f.groups()
		for _, dir := range groups {
			// Kernels before 5.14 cannot; then it goes process by process.
			_ = supervise.Cgroup{Path: dir}.Kill()
		}
		if err != nil {
			return err
		}
	}
	pids, err := f.members()
	for _, pid := range pids {
		kerr := unix.Kill(pid, s)
		if s == unix.SIGTERM && kerr == nil {
			kerr = unix.Kill(pid, unix.SIGCONT) // one that stands still would not hear of it
		}
		if kerr != nil && !errors.Is(kerr, unix.ESRCH) {
			err = errors.Join(err, fmt.Errorf("process %d: %w", pid, kerr))
		}
	}
	return err
}

// Pauses between two looks at processes that are about to end.
const (
	firstLook = 2 * time.Millisecond
	lastLook  = 100 * time.Millisecond
)

// end sends a signal to all members until none is left, and returns then. A process
// that ends is asked once, but for SIGKILL.
func (f family) end(ctx context.Context, s unix.Signal) error {
	err := f.signal(s)
	for pause := firstLook; ; pause = min(2*pause, lastLook) {
		pids, lerr := f.members()
		if lerr == nil && len(pids) == 0 {
			return nil
		}
		if s == unix.SIGKILL && pause == lastLook {
			err = f.signal(s)
		}
		select {
		case <-ctx.Done():
			if len(pids) == 0 {
				return futago.Errorf(futago.CodeUnavailable, "it is unknown whether its processes have exited").Wrap(errors.Join(err, lerr)).
					WithAction("check this host's open file limit and memory")
			}
			return futago.Errorf(futago.CodeUnavailable, "%d of its processes do not exit: %s", len(pids), describe(pids)).Wrap(errors.Join(err, lerr)).
				WithAction("see what they wait for: ps -o pid,stat,wchan,args")
		case <-time.After(pause):
		}
	}
}

// describe names processes for people.
func describe(pids []int) string {
	var names []string
	for i, pid := range pids {
		if i == 5 {
			names = append(names, "…")
			break
		}
		comm, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)) // it may have ended
		names = append(names, strings.TrimSpace(fmt.Sprintf("%d %s", pid, comm)))
	}
	return strings.Join(names, ", ")
}
