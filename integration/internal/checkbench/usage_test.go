package checkbench

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// mountDisk creates a directory with an ext4 file system on a loop device of its own.
func mountDisk(b *testing.B, dir string) {
	const script = `truncate -s 16G "$1" && mkfs.ext4 -q -J size=64 -N 4096 -E lazy_itable_init=0,lazy_journal_init=0 "$1" &&
		mkdir "$2" && mount -o loop "$1" "$2" && rmdir "$2/lost+found" && chown --reference "$2/.." "$2" && chmod 700 "$2"`
	b.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) }) // it may not have been mounted
	out, err := exec.CommandContext(b.Context(), "sh", "-c", script, "sh", dir+".ext4", dir).CombinedOutput()
	if err != nil {
		b.Fatalf("a loop device needs root: %v\n%s", err, out)
	}
}

// usage is what some processes and their disks have used so far.
type usage struct {
	at               time.Time
	cpu              time.Duration
	wakeUps, written float64
}

func readUsage(b *testing.B, roots []int, disks []string) (u usage) {
	for _, dir := range disks {
		u.written += bytesWritten(b, dir)
	}
	u.at = time.Now()
	for _, root := range roots {
		u.cpu += cpuTime(root)
		u.wakeUps += sumOfTree(root, "task/*/status", "voluntary_ctxt_switches")
	}
	return u
}

// bytesWritten flushes a file system, and returns the count of its block device.
func bytesWritten(b *testing.B, dir string) float64 {
	const sectorsWritten, sectorBytes = 6, 512
	f, err := os.Open(dir)
	must(b, err)
	defer f.Close()
	var st unix.Stat_t
	must(b, unix.Fstat(int(f.Fd()), &st))
	must(b, unix.Syncfs(int(f.Fd())))
	counts, err := os.ReadFile(fmt.Sprintf("/sys/dev/block/%d:%d/stat", unix.Major(st.Dev), unix.Minor(st.Dev)))
	must(b, err)
	sectors, err := strconv.ParseFloat(strings.Fields(string(counts))[sectorsWritten], 64)
	must(b, err)
	return sectors * sectorBytes
}

// sumOfTree adds up a field in some status files of a process and its children.
func sumOfTree(root int, pattern, field string) (sum float64) {
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		if filepath.Base(dir) != strconv.Itoa(root) && statusField(dir+"/status", "PPid") != float64(root) {
			continue
		}
		files, _ := filepath.Glob(filepath.Join(dir, pattern))
		for _, file := range files {
			sum += statusField(file, field)
		}
	}
	return sum
}

// statusField returns 0 for a process that has exited.
func statusField(file, field string) (value float64) {
	text, _ := os.ReadFile(file)
	_, rest, _ := strings.Cut(string(text), "\n"+field+":")
	_, _ = fmt.Sscan(rest, &value)
	return value
}
