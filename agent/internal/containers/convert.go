package containers

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/agent/internal/crashloop"
)

// containerHistory is what 0.7.0 stored for each container that it had seen running.
type containerHistory struct {
	RestartCount int `json:"restart_count"`
	crashloop.Counter
	Crashed time.Time `json:"crashed,omitzero"`
}

// readContainerHistories reads the file of 0.7.0, which has the histories by socket and ID.
func readContainerHistories(dir string) map[string]*engine {
	var sockets map[string]map[string]containerHistory
	doc, _ := os.ReadFile(filepath.Join(dir, "containers.json")) // most agents have none
	_ = json.Unmarshal(doc, &sockets)                            // a damaged file has no history
	engines := map[string]*engine{}
	for socket, histories := range sockets {
		engines[socket] = &engine{Unassigned: histories}
	}
	return engines
}

// adoptHistories gives each of those histories to the service of its container.
func (e *engine) adoptHistories(found *survey) {
	for name, seen := range found.newest {
		old, known := e.Unassigned[seen.id]
		if !known {
			continue
		}
		s := e.service(name, seen.swarm)
		s.Counter, s.Established = old.Counter, old.Looping
		s.CountOf, s.RestartCount = seen.id, old.RestartCount
		if state := &seen.State; !old.Crashed.IsZero() && old.Crashed.Equal(state.FinishedAt) && !alive(state.Status) {
			s.Established = true
			s.Run = run{ID: seen.id, Began: state.StartedAt, Witnessed: true}
			s.Run.end(old.Crashed, state.ExitCode, old.Crashed)
		}
	}
	e.Unassigned = nil
}
