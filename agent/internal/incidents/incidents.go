// Package incidents notices what happens once on a Linux host, and what no later check could
// find: a restart, and a process that the kernel has killed for lack of memory.
package incidents

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/monitoring"
)

const (
	fileName = "boot.json"
	// maxAge is how long an incident is offered to a check that has not had it.
	maxAge = 25 * time.Hour
)

// record is what an agent leaves for its next start.
type record struct {
	Boot string `json:"boot"`
	// Running is true until the agent stops in order, as it does in a shutdown.
	Running bool `json:"running"`
	// Kills is the kernel's count at the last check.
	Kills int `json:"kills"`
	// Unreported are the incidents that no check has stored yet.
	Unreported []monitoring.Incident `json:"unreported,omitempty"`
}

// Watch finds the incidents of one host. It does nothing, and has no file, until a check has asked for them.
type Watch struct {
	// Root has /proc and /sys.
	Root fs.FS
	// Victims returns the last processes that the kernel has killed, at most n.
	Victims func(ctx context.Context, n int) []monitoring.Incident

	path string

	mu     sync.Mutex
	record *record // nil without a file
	recent []monitoring.Incident
	// dropped is how many incidents preceded recent, and taken how many each check has had.
	dropped int
	taken   map[string]int
}

// New returns the watch of an agent's data directory.
func New(dir string) *Watch {
	return &Watch{Root: os.DirFS("/"), Victims: victims, path: filepath.Join(dir, fileName), taken: map[string]int{}}
}

func (w *Watch) bootID() string {
	id, _ := fs.ReadFile(w.Root, "proc/sys/kernel/random/boot_id") // there is none outside Linux
	return strings.TrimSpace(string(id))
}

// Start compares this boot with that of the agent's last run. An unreadable file proves nothing, and is replaced by the next check.
func (w *Watch) Start() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	doc, err := os.ReadFile(w.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var r record
	if err := errors.Join(err, json.Unmarshal(doc, &r)); err != nil {
		return err
	}
	if boot := w.bootID(); boot != r.Boot && boot != "" {
		uptime, _ := Uptime(w.Root)
		restart := monitoring.Incident{Kind: monitoring.Rebooted, At: time.Now().Add(-uptime).UTC().Truncate(time.Second)}
		if r.Running {
			restart.Kind = monitoring.Crashed
		}
		r = record{Boot: boot, Unreported: latest(append(r.Unreported, restart))}
	}
	r.Running = true
	w.record, w.recent = &r, slices.Clone(r.Unreported)
	return w.save()
}

func latest(all []monitoring.Incident) []monitoring.Incident {
	return all[max(0, len(all)-monitoring.MaxIncidents):]
}

// Stop records that the agent has stopped in order.
func (w *Watch) Stop() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.record == nil {
		return nil
	}
	w.record.Running = false
	return w.save()
}

// Report passes the incidents that a check has not had to store, which must make them durable. After its error, they are offered again.
func (w *Watch) Report(ctx context.Context, check string, store func([]monitoring.Incident) error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	changed := w.look(ctx)
	news := slices.Clone(w.recent[max(0, w.taken[check]-w.dropped):])
	if err := store(news); err != nil {
		return err
	}
	w.taken[check] = w.dropped + len(w.recent)
	if w.record == nil || (!changed && len(w.record.Unreported) == 0) {
		return nil
	}
	w.record.Unreported = nil
	return w.save()
}

// look adds the new incidents to recent, and reports whether the record has changed.
func (w *Watch) look(ctx context.Context) (changed bool) {
	kills := countKills(w.Root)
	if w.record == nil {
		if boot := w.bootID(); boot != "" {
			w.record = &record{Boot: boot, Running: true, Kills: kills}
		}
		return true
	}
	changed = kills != w.record.Kills
	if kills > w.record.Kills {
		w.recent = append(w.recent, w.newVictims(ctx, kills-w.record.Kills)...)
	}
	w.record.Kills = kills
	for len(w.recent) > 0 && (len(w.recent) > monitoring.MaxIncidents || time.Since(w.recent[0].At) > maxAge) {
		w.recent, w.dropped = w.recent[1:], w.dropped+1
	}
	return changed
}

// newVictims returns one incident for each program, or one without a name.
func (w *Watch) newVictims(ctx context.Context, n int) (list []monitoring.Incident) {
	found := w.Victims(ctx, n)
	if len(found) == 0 {
		found = []monitoring.Incident{{}}
	}
	for _, victim := range found {
		victim.Kind, victim.At = monitoring.OutOfMemory, time.Now().UTC().Truncate(time.Second)
		if !slices.ContainsFunc(list, func(other monitoring.Incident) bool { return other.Program == victim.Program }) {
			list = append(list, victim)
		}
	}
	return list[:min(len(list), maxPrograms)]
}

func (w *Watch) save() error {
	doc, err := json.Marshal(w.record)
	if err != nil {
		return err
	}
	return atomicfile.Write(w.path, doc, 0o600)
}

// Uptime returns the time since the start of process 1, which in a container is that of the container.
func Uptime(root fs.FS) (uptime time.Duration, known bool) {
	const startTime, tick = 19, 10 * time.Millisecond // the field after the name in proc_pid_stat(5), and USER_HZ
	text, err := fs.ReadFile(root, "proc/uptime")
	first, _, _ := strings.Cut(string(text), " ")
	uptime, errNumber := time.ParseDuration(first + "s")
	if err != nil || errNumber != nil {
		return 0, false
	}
	stat, _ := fs.ReadFile(root, "proc/1/stat") // hidepid may hide it
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	if len(fields) > startTime {
		ticks, _ := strconv.Atoi(fields[startTime])
		if began := time.Duration(ticks) * tick; began < uptime { // LXC gives the container's uptime itself
			uptime -= began
		}
	}
	return uptime, true
}
