package units

import (
	"bytes"
	"encoding/json"
	"strconv"
	"time"
)

// The IDs of systemd's messages about a unit, from sd-messages.h.
const (
	messageExited    = "98e322203f7a4ed290d09fe03c09fe15"
	messageFailed    = "d9b373ed55a64feb8242e02dbe79a49c"
	messageRestarted = "5eb03494b6584870a536b337290809b3"
	messageStopped   = "9d1aaa27d60140bd96365438aad20286"
)

// Run is one invocation of a unit, as the journal has it.
type Run struct {
	ID string
	// Began and Ended are the times of its first and last line.
	Began, Ended time.Duration
	// FailedAt is 0 unless it has failed.
	FailedAt time.Duration
	Ending
	// Restarted says that systemd has then scheduled a restart. Stopped says that a stop job has ended the run.
	Restarted, Stopped bool
}

// requested reports whether the run ended because someone stopped the unit. An automatic restart has a stop job too.
func (r Run) requested() bool { return r.Stopped && !r.Restarted }

// succeeded reports whether a run that is over has ended by itself, and without a failure.
func (r Run) succeeded() bool { return r.FailedAt == 0 && !r.Stopped && !r.Restarted }

type journalEntry struct {
	Message    string `json:"MESSAGE_ID"`
	Invocation string `json:"INVOCATION_ID"`
	At         int64  `json:"__MONOTONIC_TIMESTAMP,string"`
	Result     string `json:"UNIT_RESULT"`
	ExitCode   string `json:"EXIT_CODE"`
	ExitStatus string `json:"EXIT_STATUS"`
}

// parseRuns reads the output of journalctl --output=json.
func parseRuns(out []byte) (runs []Run) {
	for line := range bytes.Lines(out) {
		var e journalEntry
		if json.Unmarshal(line, &e) != nil || e.Invocation == "" {
			continue
		}
		at := time.Duration(e.At) * time.Microsecond
		if len(runs) == 0 || runs[len(runs)-1].ID != e.Invocation {
			runs = append(runs, Run{ID: e.Invocation, Began: at})
		}
		runs[len(runs)-1].Ended = at
		runs[len(runs)-1].take(e)
	}
	return runs
}

// take keeps the first failure of a run. Later ones are its consequences, such as a stop command that finds nothing.
func (r *Run) take(e journalEntry) {
	switch e.Message {
	case messageExited:
		if r.Status == 0 {
			r.Status, _ = strconv.Atoi(e.ExitStatus) // without a number, only the result is known
			r.Killed = e.ExitCode != "exited"
		}
	case messageFailed:
		if r.FailedAt == 0 {
			r.FailedAt = time.Duration(e.At) * time.Microsecond
			r.Result = e.Result
		}
	case messageRestarted:
		r.Restarted = true
	case messageStopped:
		r.Stopped = true
	}
}
