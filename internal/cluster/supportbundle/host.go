package supportbundle

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// Host are the facts of this host: kernel, memory, disks, network. Nothing here
// touches a file system but the data directory's, for a network file system that
// is away would hold up everything.
func Host(dataDir string) []Source {
	return []Source{
		{"kernel.txt", files("/etc/os-release", "/proc/version", "/proc/uptime", "/proc/loadavg", "/proc/stat", "/proc/sys/fs/file-nr")},
		{"memory.txt", files("/proc/meminfo", "/proc/pressure/cpu", "/proc/pressure/memory", "/proc/pressure/io")},
		{"disks.txt", func(w io.Writer) error {
			return errors.Join(dataFiles(w, dataDir), mounts(w), files("/proc/diskstats")(w))
		}},
		{"network.txt", func(w io.Writer) error {
			return errors.Join(interfaces(w), files("/proc/net/dev", "/proc/net/route", "/proc/net/snmp", "/proc/net/softnet_stat",
				"/proc/net/udp", "/proc/net/udp6")(w))
		}},
	}
}

// files writes files one after the other. Those that a kernel lacks are noted.
func files(names ...string) func(io.Writer) error {
	return func(w io.Writer) error {
		for _, name := range names {
			b, err := os.ReadFile(name)
			if err != nil {
				b = []byte(err.Error() + "\n")
			}
			if _, err := fmt.Fprintf(w, "== %s\n%s\n", name, b); err != nil {
				return err
			}
		}
		return nil
	}
}

// dataFiles lists the data directory with its room.
func dataFiles(w io.Writer, dir string) error {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	fmt.Fprintf(w, "== %s: %d MiB, %d MiB free, %d of %d inodes free\n", dir,
		st.Blocks*uint64(st.Bsize)>>20, st.Bavail*uint64(st.Bsize)>>20, st.Ffree, st.Files)
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return nil //nolint:nilerr // it has gone meanwhile, or is not ours to see
		}
		if fi, err := e.Info(); err == nil {
			fmt.Fprintf(w, "%12d %s %s %s\n", fi.Size(), fi.Mode(), fi.ModTime().UTC().Format("2006-01-02T15:04:05Z"), path)
		}
		return nil
	})
	fmt.Fprintln(w)
	return err
}

// mounts lists the mounts without the options of their file systems, which may
// hold the names of accounts.
func mounts(w io.Writer) error {
	b, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return err
	}
	fmt.Fprintln(w, "== mounts")
	for line := range strings.Lines(string(b)) {
		left, right, _ := strings.Cut(line, " - ")
		l, r := strings.Fields(left), strings.Fields(right)
		if len(l) > 5 && len(r) > 1 {
			fmt.Fprintln(w, l[4], r[0], r[1], l[5])
		}
	}
	fmt.Fprintln(w)
	return nil
}

func interfaces(w io.Writer) error {
	list, err := net.Interfaces()
	if err != nil {
		return err
	}
	fmt.Fprintln(w, "== interfaces")
	for _, i := range list {
		addrs, err := i.Addrs()
		fmt.Fprintln(w, i.Name, i.Flags, "mtu", i.MTU, i.HardwareAddr, addrs)
		if err != nil {
			return err
		}
	}
	fmt.Fprintln(w)
	return nil
}
