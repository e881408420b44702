package resource

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"
)

// users returns the processes that use a file system, whose files match: by
// open files, directories, programs or mapped files.
func users(match func(*unix.Statx_t) bool) (pids []int) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil
	}
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil || pid == os.Getpid() || pid == 1 {
			continue
		}
		if uses(filepath.Join("/proc", e.Name()), match) {
			pids = append(pids, pid)
		}
	}
	return pids
}

func uses(dir string, match func(*unix.Statx_t) bool) bool {
	for _, name := range []string{"cwd", "root", "exe"} {
		if on(filepath.Join(dir, name), match) {
			return true
		}
	}
	for _, name := range []string{"fd", "map_files"} {
		files, _ := os.ReadDir(filepath.Join(dir, name)) // it may have ended
		for _, f := range files {
			if on(filepath.Join(dir, name, f.Name()), match) {
				return true
			}
		}
	}
	return false
}

// on reports whether a file matches. It asks no other host, which may not answer.
func on(path string, match func(*unix.Statx_t) bool) bool {
	var st unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, unix.AT_STATX_DONT_SYNC|unix.AT_NO_AUTOMOUNT, unix.STATX_INO|unix.STATX_MNT_ID, &st) != nil {
		return false
	}
	return match(&st)
}

// users returns the processes that keep a mount busy.
func (at obstacle) users() []int {
	if at.sharesDevice {
		return users(func(st *unix.Statx_t) bool { return strconv.FormatUint(st.Mnt_id, 10) == at.id })
	}
	return users(func(st *unix.Statx_t) bool { return fmt.Sprintf("%d:%d", st.Dev_major, st.Dev_minor) == at.device })
}
