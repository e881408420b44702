package monitoring

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"github.com/futago/futago/internal/text/lazy"
)

var _ = declare(Type{
	Name:           "event_log",
	UsesWinRM:      true,
	OnWindowsAgent: true,
	Metrics:        []string{"events"},
	validate:       func(c *Check) error { return c.EventLog.validate() },
	recordAlert:    func(c *Check) *LogAlert { return c.EventLog.Alert },
	quotes:         true,
})

// EventLog turns the new records of a Windows event log into events.
type EventLog struct {
	Name      string  `json:"name" doc:"A log or channel, such as System."`
	Level     string  `json:"level,omitempty" doc:"The least severe level to keep: critical, error, warning or information. Default: all."`
	IDs       []int   `json:"ids,omitempty" doc:"Only these event IDs."`
	Match     Pattern `json:"match,omitempty" doc:"Only records whose text matches."`
	Ignore    Pattern `json:"ignore,omitempty" doc:"No records whose text matches."`
	FromStart bool    `json:"from_start,omitempty" doc:"Also read what the log already contains."`

	Alert *LogAlert `json:"alert,omitzero" doc:"Raise an alert for the records that this monitor sends."`
}

var (
	eventLevels = []string{"critical", "error", "warning", "information"} // Windows numbers them from 1
	// A counted repetition of \pL would compile to megabytes in every agent.
	logName = lazy.MustCompile(`^[\pL\d][\pL\d ./_()-]*$`)
)

// Selects applies Level and IDs. Level 0, which audit records have, counts as information.
func (l *EventLog) Selects(level, id int) bool {
	return (l.Level == "" || cmp.Or(level, len(eventLevels)) <= slices.Index(eventLevels, l.Level)+1) && (len(l.IDs) == 0 || slices.Contains(l.IDs, id))
}

func (l *EventLog) validate() error {
	named := logName.MatchString(l.Name) && utf8.RuneCountInString(l.Name) <= 255
	return cmp.Or(require(named, "name: must name an event log, such as System"), oneOf("level", l.Level, eventLevels...),
		l.Match.validate("match"), l.Ignore.validate("ignore"), l.Alert.validate())
}
