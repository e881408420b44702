package agent

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/agent/runs"
	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/version"
)

// statusFile is where an agent says how it is, after each poll.
const statusFile = "status.json"

// Status is what an agent knows of itself.
type Status struct {
	Process   process.ID `json:"process"`
	Name      string     `json:"name"`
	ID        string     `json:"id,omitempty"`
	Instance  string     `json:"instance"`
	Version   string     `json:"version"`
	StartedAt time.Time  `json:"started_at"`
	// Manager served it last, without a gap since a time.
	Manager  string    `json:"manager,omitempty"`
	Since    time.Time `json:"since,omitzero"`
	PolledAt time.Time `json:"polled_at,omitzero"` // with an answer
	// Error is why the last poll had none.
	Error string `json:"error,omitempty"`
	// Facilities and Problem are those of [futago.AgentOrders].
	Facilities []futago.FacilityID `json:"facilities,omitempty"`
	Problem    string              `json:"problem,omitempty"`
	// ClockOffset is this host's clock minus the manager's.
	ClockOffset futago.Duration `json:"clock_offset"`
	AwakePort   uint16          `json:"awake_port,omitempty"`
	Awakes      uint64          `json:"awakes"`
	DenyUpgrade bool            `json:"deny_upgrade,omitempty"`
	runs.Counts
	Files watch.Counts `json:"files"`
}

func newStatus(instance, name string) Status {
	return Status{Process: process.Self(), Name: name, Instance: instance, Version: version.String(), StartedAt: time.Now().UTC()}
}

// ReadStatus returns what the agent of a data directory said last, and whether it runs.
func ReadStatus(dir string) (s Status, running bool, err error) {
	b, err := os.ReadFile(filepath.Join(dir, statusFile))
	if err == nil {
		err = json.Unmarshal(b, &s)
	}
	return s, err == nil && s.Process.Alive(), err
}

// lazy replaces files without flushing them: nobody needs a status after a power cut.
var lazy = func() *atomicfile.Disk {
	d := atomicfile.OS()
	d.Sync = func(*os.File) error { return nil }
	d.SyncDir = func(string) error { return nil }
	return d
}()

func (s *Status) save(dir string, r *runs.Runs, f *watch.Watches, a *awake) {
	s.AwakePort, s.Awakes = a.port(), a.received()
	s.Counts, s.Files = r.Counts(), f.Counts()
	b, err := json.MarshalIndent(s, "", "  ")
	if err == nil {
		_ = lazy.Replace(filepath.Join(dir, statusFile), b, 0o600) // a full disk must not stop the agent
	}
}
