package loader

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// services knows the oldest process with each name of a probe. That is the service, and younger
// ones are its workers, or commands such as nginx -t.
type services struct {
	mu sync.Mutex
	// former may still have its exit on the way, while a worker has taken its place.
	current, former map[string]int
}

func (s *services) watch(names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current = map[string]int{}
	s.former = map[string]int{}
	for _, name := range names {
		s.current[name] = 0
	}
}

// outlives reports whether the service continues after the exit of a process with its name.
func (s *services) outlives(name string, pid int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return pid != s.current[name] && pid != s.former[name] && inspect(s.current[name]).name == name
}

// update adds the services to running, and returns the names that no process has. It scans /proc
// only if a last known process is gone.
func (s *services) update(running map[string]int) (missing []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	scan := sync.OnceValues(oldestProcesses)
	for name, pid := range s.current {
		if inspect(pid).name != name {
			oldest, err := scan()
			if err != nil { // unknown is not missing
				continue
			}
			s.former[name] = cmp.Or(pid, s.former[name])
			pid = oldest[name].pid
			s.current[name] = pid
		}
		running[name] = pid
		if pid == 0 {
			missing = append(missing, name)
		}
	}
	slices.Sort(missing)
	return missing
}

type process struct {
	name    string
	pid     int
	started uint64 // in clock ticks
}

func oldestProcesses() (map[string]process, error) {
	entries, err := os.ReadDir("/proc")
	oldest := map[string]process{}
	for _, e := range entries {
		pid, _ := strconv.Atoi(e.Name()) // no process has the ID 0
		p := inspect(pid)
		other, found := oldest[p.name]
		if !found || cmp.Or(cmp.Compare(p.started, other.started), cmp.Compare(p.pid, other.pid)) < 0 {
			oldest[p.name] = p
		}
	}
	return oldest, err
}

// inspect returns the zero value for a process that is gone or exiting.
func inspect(pid int) process {
	const (
		exiting                = 0x4 // PF_EXITING
		flagsField, startField = 6, 19
	)
	stat := readText("/proc/" + strconv.Itoa(pid) + "/stat")
	open, end := strings.IndexByte(stat, '('), strings.LastIndexByte(stat, ')')
	fields := strings.Fields(stat[end+1:])
	if open < 0 || end < open || len(fields) <= startField {
		return process{}
	}
	flags, _ := strconv.ParseUint(fields[flagsField], 10, 32)
	if flags&exiting != 0 {
		return process{}
	}
	started, _ := strconv.ParseUint(fields[startField], 10, 64)
	return process{stat[open+1 : end], pid, started}
}
