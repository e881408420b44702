package hostchecks

import (
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"
)

// mount is a line of mountinfo, as proc_pid_mountinfo(5) describes it.
type mount struct {
	// device is major:minor. Bind mounts of one file system share it.
	device, point string
	kind, source  string
	// options are those of the superblock, because those of the mount may be only a service's sandbox.
	options []string
}

// mountTable is in the order of mounting. It is empty outside Linux.
type mountTable []mount

var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

func readMounts(root fs.FS) mountTable { return parseMounts(attribute(root, "proc/self/mountinfo")) }

func parseMounts(mountinfo string) (table mountTable) {
	const device, mountPoint, kind, source, superOptions = 2, 4, 0, 1, 2
	for line := range strings.Lines(mountinfo) {
		before, after, _ := strings.Cut(strings.TrimSpace(line), " - ")
		own, super := strings.Split(before, " "), strings.Split(after, " ")
		if len(own) <= mountPoint || len(super) <= superOptions {
			continue
		}
		table = append(table, mount{
			device: own[device], point: mountEscapes.Replace(own[mountPoint]),
			kind: super[kind], source: mountEscapes.Replace(super[source]), options: strings.Split(super[superOptions], ","),
		})
	}
	return table
}

// covers reports whether a path is at or below the mount point.
func (m mount) covers(path string) bool {
	return strings.HasPrefix(path+"/", strings.TrimSuffix(m.point, "/")+"/")
}

func (m mount) readOnly() bool { return slices.Contains(m.options, "ro") }

// holding returns the mount that a path without symbolic links is on.
func (table mountTable) holding(path string) (found mount) {
	for _, m := range table {
		if len(m.point) >= len(found.point) && m.covers(path) {
			found = m
		}
	}
	return found
}

// automounter reports whether a path is mounted on demand, and after how much idle time it is unmounted. That is 0 for never.
func (table mountTable) automounter(path string) (expiry time.Duration, found bool) {
	i := slices.IndexFunc(table, func(m mount) bool { return m.kind == "autofs" && m.covers(path) })
	if i < 0 {
		return 0, false
	}
	for _, option := range table[i].options {
		if text, isTimeout := strings.CutPrefix(option, "timeout="); isTimeout {
			seconds, _ := strconv.Atoi(text) // the kernel prints a number
			expiry = time.Duration(seconds) * time.Second
		}
	}
	return expiry, true
}
