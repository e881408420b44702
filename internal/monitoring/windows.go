package monitoring

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/futago/futago/internal/text/lazy"
)

// WindowsService checks that a service is running.
type WindowsService struct {
	Name string `json:"name,omitempty" vars:"text" doc:"The service name, not its display name. Default: all automatic services."`
}

// WindowsResource measures a Windows host.
type WindowsResource struct {
	Type string `json:"type" doc:"cpu, memory or disk."`
}

var windowsMetrics = map[string]string{"cpu": "used_percent", "memory": "used_percent available_bytes", "disk": "used_percent free_bytes"}

// OnWindowsAgent reports whether a Windows agent can perform the check in place of WinRM.
func (c *Check) OnWindowsAgent() bool { return c.UsesWinRM() && c.WQL == nil }

// WindowsCounter reads a performance counter on the node's agent.
type WindowsCounter struct {
	Path string `json:"path" vars:"text" doc:"The English path. With the instance (*), each instance is an item."`
}

func (c *WindowsCounter) validate() error {
	last := strings.LastIndexByte(c.Path, '\\')
	return require(last > 1 && last < len(c.Path)-1 && len(c.Path) <= 1024 && c.Path[0] == '\\' && c.Path[1] != '\\' && !strings.Contains(c.Path[last:], "*"),
		`path: must name one counter of the host, such as \Processor(*)\% Processor Time`)
}

// WQL queries WMI over WinRM. Numeric properties become metrics.
type WQL struct {
	Query     string             `json:"query" doc:"Node variables are escaped for use in a quoted string."`
	Namespace string             `json:"namespace,omitempty" vars:"text" doc:"Default root/cimv2."`
	Key       string             `json:"key,omitempty" doc:"The property that names each instance. Without it, the query must return one."`
	Expect    map[string]Pattern `json:"expect,omitempty" doc:"Patterns that properties must match."`
}

func (q *WQL) validate() error {
	err := cmp.Or(require(q.Query != "" && len(q.Query) <= 16<<10, "query: is required, with at most 16 KiB"), validateText("query", q.Query, nil))
	for name, p := range q.Expect {
		err = cmp.Or(err, p.validate("expect."+name))
	}
	return err
}

// EventLog turns the new records of a Windows event log into events.
type EventLog struct {
	Name      string  `json:"name" doc:"A log or channel, such as System."`
	Level     string  `json:"level,omitempty" doc:"The least severe level to keep: critical, error, warning or information. Default: all."`
	IDs       []int   `json:"ids,omitempty" doc:"Only these event IDs."`
	Match     Pattern `json:"match,omitempty" doc:"Only records whose text matches."`
	Ignore    Pattern `json:"ignore,omitempty" doc:"No records whose text matches."`
	FromStart bool    `json:"from_start,omitempty" doc:"Also read what the log already contains."`

	Alert *LogAlert `json:"alert,omitzero" since:"7" doc:"Raise an alert for the records that this monitor sends."`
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
