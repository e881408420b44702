package monitoring

import (
	"cmp"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

var _ = declare(Type{
	Name:        "log",
	OnAgent:     true,
	Slow:        true,
	DecodesText: true,
	Metrics:     []string{"files"},
	validate:    func(c *Check) error { return c.Log.validate() },
	recordAlert: func(c *Check) *LogAlert { return c.Log.Alert },
	every:       time.Second,
	quotes:      true,
	refine: func(t *Type, c *Check) {
		if c.Log.ReadsJournal() {
			t.every = journalInterval
		}
	},
})

// journalInterval is longer than that of files, because each check of the journal starts a program.
const journalInterval = 10 * time.Second

// Log turns the new records of files, or of the systemd journal, into events.
type Log struct {
	Path     string   `json:"path" required:"false" vars:"text" doc:"The files. The names of directories and files may contain * and ?."`
	Journal  *Journal `json:"journal,omitzero" doc:"Read the systemd journal instead of files."`
	Encoding string   `json:"encoding,omitempty" doc:"utf-8 (default), shift_jis, euc-jp or iso-8859-1."`
	Start    Pattern  `json:"start,omitempty" doc:"Matches the first line of a multi-line record."`
	Match    Pattern  `json:"match,omitempty" doc:"Only records that match are sent."`
	Ignore   Pattern  `json:"ignore,omitempty" doc:"Records that match are not sent."`
	// FromStart applies to the files that exist when the monitor is created.
	FromStart bool `json:"from_start,omitempty" doc:"Also read what the files already contain."`

	Severity string    `json:"severity,omitzero" doc:"The severity of its events. Default: that of a journal's record, and otherwise info."`
	Alert    *LogAlert `json:"alert,omitzero" doc:"Raise an alert for the records that this monitor sends."`
}

// Journal selects records of the systemd journal.
type Journal struct {
	Unit     string `json:"unit,omitempty" vars:"text" doc:"Only the records of this unit, and systemd's about it. It may contain * and ?."`
	Priority string `json:"priority,omitempty" doc:"Only records of this syslog severity or worse, such as err."`
}

// LogAlert is the alert that the records of a log raise without an event rule.
type LogAlert struct {
	Priority alert.Priority  `json:"priority,omitempty" enum:"critical,warning" doc:"Default: warning."`
	Expire   futago.Duration `json:"expire,omitempty" doc:"The alert ends this long after the last record. Default 1h."`
	Again    bool            `json:"again,omitempty" doc:"Notify further records while the alert is open."`
}

// ReadsJournal is false for a nil check.
func (l *Log) ReadsJournal() bool { return l != nil && l.Journal != nil }

// Source names what the check reads, for people.
func (l *Log) Source() string {
	if l.Journal != nil {
		return cmp.Or(l.Journal.Unit, "journal")
	}
	return l.Path
}

func (l *Log) directory() string { return l.Path[:strings.LastIndexAny(l.Path, `/\`)+1] }

func (l *Log) validate() error {
	return cmp.Or(l.validateSource(), validateSeverity("severity", l.Severity), l.Alert.validate(),
		require(!strings.HasPrefix(strings.ToLower(l.Encoding), "utf-16"), "encoding: leave it out, because UTF-16 is recognised automatically"),
		oneOf("encoding", l.Encoding, "utf-8", "shift_jis", "euc-jp", "iso-8859-1"),
		l.Start.validate("start"), l.Match.validate("match"), l.Ignore.validate("ignore"))
}

func (l *Log) validateSource() error {
	if l.Journal == nil {
		return cmp.Or(validatePath("path", l.Path), require(!strings.Contains(l.directory(), "**"), "path: ** is not supported; write one * for each level of directories"))
	}
	return cmp.Or(require(l.Path == "" && l.Start == "" && l.Encoding == "", "journal: cannot be combined with path, start or encoding"),
		require(l.Journal.Unit == "" || validUnit(l.Journal.Unit), "journal.unit: is not a valid name of a unit"), validateSeverity("journal.priority", l.Journal.Priority))
}

func validateSeverity(field, name string) error {
	return oneOf(field, name, "emerg", "alert", "crit", "err", "warning", "notice", "info", "debug")
}

func (a *LogAlert) validate() error {
	const longest = 32 * 24 * time.Hour // as in an event rule
	if a == nil {
		return nil
	}
	return cmp.Or(oneOf("alert.priority", string(a.Priority), string(alert.Critical), string(alert.Warning)),
		require(a.Lifetime() >= time.Second && a.Lifetime() <= longest, "alert.expire: must be between 1s and 768h"))
}

// Lifetime returns Expire or its default.
func (a *LogAlert) Lifetime() time.Duration { return cmp.Or(a.Expire.D(), time.Hour) }
