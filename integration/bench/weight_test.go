package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
)

// useServiceWeight moves this process, and so its children, into a cgroup with the CPU weight
// of the packaged unit. The returned function moves a process to a cgroup with the default weight.
func useServiceWeight(t *testing.T) (compete func(pid int)) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	unit, err := os.ReadFile("../../packaging/futago.service")
	must(err)
	weight, err := strconv.Atoi(string(regexp.MustCompile(`(?m)^CPUWeight=(\d+)`).FindSubmatch(unit)[1]))
	must(err)
	root, setting := "/sys/fs/cgroup", "cpu.weight"
	if _, err := os.Stat(root + "/cpu/cpu.shares"); err == nil { // cgroup v1
		root, setting, weight = root+"/cpu", "cpu.shares", weight*1024/100
	}
	write := func(dir, name string, value int) error {
		return os.WriteFile(filepath.Join(dir, name), []byte(strconv.Itoa(value)), 0)
	}
	service, others := fmt.Sprint(root, "/futago-soak-", os.Getpid()), fmt.Sprint(root, "/futago-soak-others-", os.Getpid())
	t.Cleanup(func() {
		if err := errors.Join(write(root, "cgroup.procs", os.Getpid()), os.Remove(service), os.Remove(others)); err != nil {
			t.Log(err)
		}
	})
	must(errors.Join(os.Mkdir(service, 0o755), os.Mkdir(others, 0o755), write(service, setting, weight), write(service, "cgroup.procs", os.Getpid())))
	return func(pid int) { must(write(others, "cgroup.procs", pid)) }
}
