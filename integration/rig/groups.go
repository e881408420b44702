package rig

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
)

// service is what systemd does for the groups' process: it runs in a control group that is
// its own, and is started anew when it ends. It has mounts and process ids of its own as
// well, for the hosts of a lab have one file system and one process table; and it cannot
// restart the machine.
const service = `
[ -z "$0" ] || echo 0 >"$0/cgroup.procs"
[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger
mount -t tmpfs tmpfs /run
while :; do "$@"; sleep 0.1; done`

// StartGroups starts the process that runs the failover groups of a manager's host.
func (r *Rig) StartGroups(host string) {
	r.TB.Helper()
	configuration := r.config(host)
	if r.agent(host) {
		configuration = r.enableGroups(host)
	}
	args := []string{
		"--mount", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-c", service, r.controlGroup(host),
		r.o.Binary, "groups", "serve", "--config", configuration,
	}
	program, args := r.resolving("unshare", args)
	p, err := r.Lab.Host(host).Start(context.WithoutCancel(r.TB.Context()), lab.Proc{
		Name: "groups", Path: program, Args: args, Env: []string{"PATH=" + filepath.Dir(r.o.Binary) + ":" + os.Getenv("PATH")}, // scripts call futago
	})
	if err != nil {
		r.TB.Fatal(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.procs[groupsOf(host)] = p
}

// GroupsLog is what that process and its guard have logged.
func (r *Rig) GroupsLog(host string) string { return r.Process(groupsOf(host)).Log() }

func groupsOf(host string) string { return host + "-groups" }

// Groups is the process that runs a host's failover groups.
func (r *Rig) Groups(host string) (pid int, err error) {
	left := []int{r.Process(groupsOf(host)).PID()}
	for len(left) > 0 {
		pid, left = left[0], append(left[1:], lab.Children(left[0])...)
		line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
		if args := bytes.Split(line, []byte{0}); err == nil && len(args) > 2 && string(args[0]) == r.o.Binary && string(args[2]) == "serve" {
			return pid, nil
		}
	}
	return 0, errors.New("no process runs the groups of " + host)
}

// controlGroup makes one that is delegated to a host's groups, as systemd does. It returns
// "" where this machine has none of version 2, or does not let this process make one.
func (r *Rig) controlGroup(host string) string {
	for _, root := range []string{"/sys/fs/cgroup/unified", "/sys/fs/cgroup"} {
		if _, err := os.Stat(filepath.Join(root, "cgroup.procs")); err != nil {
			continue
		}
		dir, err := os.MkdirTemp(root, "futago-lab-"+strconv.Itoa(os.Getpid())+"-"+host+"-")
		if err != nil {
			return ""
		}
		r.TB.Cleanup(func() {
			if err := removeControlGroup(dir); err != nil {
				r.TB.Error(err)
			}
		})
		if unix.Setxattr(dir, "trusted.delegate", []byte("1"), 0) != nil {
			return ""
		}
		return dir
	}
	return ""
}

// removeControlGroup kills what is in a control group, and removes it with those below it.
func removeControlGroup(dir string) error {
	_ = os.WriteFile(filepath.Join(dir, "cgroup.kill"), []byte("1"), 0) // kernels before 5.14 have none
	var err error
	for end := time.Now().Add(10 * time.Second); time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
		var all []string
		_ = filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
			if err == nil && d.IsDir() {
				all = append(all, path)
			}
			return nil
		})
		err = nil
		for _, path := range slices.Backward(all) {
			err = errors.Join(err, os.Remove(path))
		}
		if err == nil || strings.Contains(err.Error(), "no such file") {
			return nil
		}
	}
	return err
}

// enableGroups opts an agent's host in as the node of that name, and returns its configuration file.
func (r *Rig) enableGroups(host string) string {
	r.TB.Helper()
	dir := r.Path(host) + "-groups"
	path := filepath.Join(dir, "groups.toml")
	text := fmt.Sprintf("node = %q\nagent_config = %q\ndata_dir = %q\n[groups]\nfence = 'none'\n", host, r.config(host), dir)
	if r.o.NodeRunDir != nil {
		text += fmt.Sprintf("run_dir = %q\n", r.o.NodeRunDir(host))
	}
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		r.TB.Fatal(err)
	}
	return path
}
