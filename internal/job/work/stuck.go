package work

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Stall says why an open session cannot go on.
type Stall struct {
	Session string       `json:"session"`
	Why     *futago.Fact `json:"why"`
}

// Backlog is the first of the files of one trigger that wait at one node.
type Backlog struct {
	futago.FileFound
	Since time.Time    `json:"since"`
	Why   *futago.Fact `json:"why"`
}

const (
	// Stalls has the stuck sessions, by their IDs.
	Stalls record.Class[Stall] = "stuck session"
	// Backlogs has them by TRIGGER/NODE.
	Backlogs record.Class[Backlog] = "waiting files"
	// OwedDays has the [DayName] of each unit and business day with unfinished work, for the conditions of other units.
	OwedDays record.Class[string] = "unfinished day"
)
