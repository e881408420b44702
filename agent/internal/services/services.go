// Package services finds the programs that listen on the agent's host, in the files of proc(5).
// It reads no command lines and no environments, because those may have secrets.
package services

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/monitoring"
)

// owner is a program within its systemd service.
type owner struct{ program, unit string }

// Find returns the listening programs by name. Those with a TCP port come first.
func Find(ctx context.Context, root fs.FS) ([]monitoring.FoundService, error) {
	listeners := append(tcpListeners(root), unixListeners(root)...)
	owners, err := ownersOf(ctx, root, listeners)
	if err != nil {
		return nil, err
	}
	byOwner := map[owner][]listener{}
	for _, l := range listeners {
		byOwner[owners[l.inode]] = append(byOwner[owners[l.inode]], l)
	}
	var found []monitoring.FoundService
	for o, list := range byOwner {
		found = append(found, describe(o, list))
	}
	slices.SortFunc(found, func(a, b monitoring.FoundService) int {
		return cmp.Or(min(len(b.Ports), 1)-min(len(a.Ports), 1), cmp.Compare(a.Program, b.Program), slices.Compare(a.Ports, b.Ports), cmp.Compare(a.Unit, b.Unit))
	})
	return found, nil
}

func describe(o owner, listeners []listener) monitoring.FoundService {
	s := monitoring.FoundService{Program: o.program, Unit: o.unit}
	reachable := map[uint16]bool{}
	for _, l := range listeners {
		if l.path != "" {
			s.Sockets = append(s.Sockets, l.path)
		} else {
			reachable[l.address.Port()] = reachable[l.address.Port()] || !l.address.Addr().IsLoopback()
		}
	}
	slices.Sort(s.Sockets)
	s.Ports = slices.Sorted(maps.Keys(reachable))
	for _, port := range s.Ports {
		if !reachable[port] {
			s.LocalOnly = append(s.LocalOnly, port)
		}
	}
	return s
}

// ownersOf returns the owner of each socket whose process the agent may read, by inode.
// systemd keeps the sockets that it has passed on, so it owns only those that no other process has.
func ownersOf(ctx context.Context, root fs.FS, listeners []listener) (map[string]owner, error) {
	wanted := map[string]string{}
	for _, l := range listeners {
		wanted["socket:["+l.inode+"]"] = l.inode
	}
	owners := map[string]owner{}
	for _, pid := range processes(root) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		dir := path.Join("proc", strconv.Itoa(pid))
		files, _ := fs.ReadDir(root, dir+"/fd") // it may have exited, or be another user's
		for _, file := range files {
			link, _ := fs.ReadLink(root, dir+"/fd/"+file.Name())
			if inode := wanted[link]; inode != "" {
				owners[inode] = ownerAt(root, dir)
				delete(wanted, link)
			}
		}
		if len(wanted) == 0 {
			break
		}
	}
	return owners, nil
}

// processes returns the IDs in ascending order, so that a parent mostly precedes its workers. Process 1 is last.
func processes(root fs.FS) (pids []int) {
	entries, _ := fs.ReadDir(root, "proc") // there is none outside Linux
	for _, entry := range entries {
		if pid, err := strconv.Atoi(entry.Name()); err == nil && pid != 1 {
			pids = append(pids, pid)
		}
	}
	slices.Sort(pids)
	return append(pids, 1)
}

func ownerAt(root fs.FS, dir string) owner {
	name, _ := fs.ReadFile(root, dir+"/comm")
	groups, _ := fs.ReadFile(root, dir+"/cgroup")
	return owner{strings.TrimSpace(string(name)), unitOf(string(groups))}
}

// unitOf returns the system service in a process's control groups, or "".
func unitOf(groups string) string {
	for line := range strings.Lines(groups) {
		_, below, found := strings.Cut(strings.TrimSpace(line), ":/system.slice/")
		if !found {
			continue
		}
		for name := range strings.SplitSeq(below, "/") {
			if strings.HasSuffix(name, ".service") {
				return name
			}
		}
	}
	return ""
}
