package resource

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
)

// parentOf returns the parent of a process, or 0 if it has exited.
func parentOf(pid int) int {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:]) // the name may have spaces
	if len(fields) < 2 {
		return 0
	}
	parent, _ := strconv.Atoi(string(fields[1]))
	return parent
}

// rootsOf maps each of some processes to its oldest ancestor among them.
func rootsOf(pids []int) map[int]int {
	parents := make(map[int]int, len(pids))
	for _, pid := range pids {
		parents[pid] = parentOf(pid)
	}
	roots := make(map[int]int, len(pids))
	for _, pid := range pids {
		root := pid
		for range pids { // bounded, because the parents were not read at one moment
			_, isMember := parents[parents[root]]
			if !isMember {
				break
			}
			root = parents[root]
		}
		roots[pid] = root
	}
	return roots
}

// daemonsOf returns those of some processes whose parents are not among them, in ascending order.
func daemonsOf(pids []int) (daemons []int) {
	for pid, root := range rootsOf(pids) {
		if pid == root {
			daemons = append(daemons, pid)
		}
	}
	slices.Sort(daemons)
	return daemons
}

// orphans returns the part of the family that consists of some processes, except daemons and their descendants.
func (f family) orphans(pids, daemons []int) family {
	f.only = map[int]bool{}
	for _, pid := range pids {
		f.only[pid] = !slices.Contains(daemons, pid)
	}
	return f
}

// selected returns the members in the trees of only.
func (f family) selected() ([]int, error) {
	only := f.only
	f.only = nil
	pids, err := f.members()
	roots := rootsOf(pids)
	return slices.DeleteFunc(pids, func(pid int) bool { return !only[roots[pid]] }), err
}
