package work

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Stall says why an open session cannot go on.
type Stall struct {
	Session string       `json:"session"`
	Why     *futago.Fact `json:"why"`
}

const (
	// Stalls has the stuck sessions, by their IDs.
	Stalls record.Class[Stall] = "stuck session"
	// OwedDays has the [DayName] of each unit and business day with unfinished work, for the conditions of other units.
	OwedDays record.Class[string] = "unfinished day"
)
