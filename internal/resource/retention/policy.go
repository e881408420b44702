// Package retention declares how long history is kept, and what the store offers to
// delete and compress it.
package retention

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// PolicyName is the name of a cluster's only policy.
const PolicyName = "default"

// Defaults. Those of alerts also apply without a policy.
const (
	DefaultDays       = 400
	DefaultAlertCount = 100_000
)

const (
	maxDays  = 36_500
	maxMiB   = 1 << 30
	maxRules = 32

	defaultLogMiB = 1024
)

// Day is the unit of all ages.
const Day = 24 * time.Hour

// HistoryPolicy limits the history. Its zero value keeps all events.
type HistoryPolicy struct {
	Name    string       `json:"name"`
	Events  EventLimits  `json:"events,omitzero"`
	Alerts  AlertLimits  `json:"alerts,omitzero"`
	Runs    RunLimits    `json:"runs,omitzero"`
	Metrics MetricLimits `json:"metrics,omitzero"`
	Archive string       `json:"archive,omitempty" doc:"Directory on the managers that receives events, alerts and messages before they are deleted."`
}

// EventLimits limit events.
type EventLimits struct {
	Days   int64     `json:"days,omitempty" doc:"0 means no age limit."`
	MaxMiB int64     `json:"max_mib,omitempty" doc:"Above this size the oldest events are deleted, whatever their age. 0 means no limit."`
	Rules  []AgeRule `json:"rules,omitempty" doc:"The first rule that matches an event overrides days."`
}

// AgeRule is the age limit of some events.
type AgeRule struct {
	EventClass
	Days int64 `json:"days" doc:"0 means no age limit."`
}

// EventClass selects events. An empty list matches all.
type EventClass struct {
	Kinds      []futago.Kind `json:"kinds,omitempty"`
	Severities []string      `json:"severities,omitempty"`
}

// AlertLimits limit resolved alerts and, separately, sent messages.
type AlertLimits struct {
	Days     int64 `json:"days,omitempty" doc:"Default 400."`
	MaxCount int64 `json:"max_count,omitempty" doc:"Default 100000."`
}

// RunLimits limit runs and job sessions.
type RunLimits struct {
	Days        int64 `json:"days,omitzero" doc:"How long to keep runs, with their output. Default: runs.keep of the leader's host."`
	SessionDays int64 `json:"session_days,omitzero" doc:"How long to keep job sessions, with each job's times and results. Default: as long as runs."`
	MaxMiB      int64 `json:"max_mib,omitempty" doc:"0 means no limit."`
	LogMiB      int64 `json:"log_mib,omitzero" doc:"Disk space on each manager for the compressed logs of runs. Above it the oldest are deleted. Default 1024."`
}

// LogBytes returns the quota of the runs' logs.
func (l RunLimits) LogBytes() int64 { return cmp.Or(l.LogMiB, defaultLogMiB) << 20 }

// Ages returns how long runs and job sessions are kept, given the host's runs.keep.
func (l RunLimits) Ages(keep time.Duration) (runs, sessions time.Duration) {
	runs = cmp.Or(time.Duration(l.Days)*Day, keep)
	return runs, cmp.Or(time.Duration(l.SessionDays)*Day, runs)
}

// MetricLimits limit the metric history. Their defaults also apply without a policy.
type MetricLimits struct {
	Days        int64 `json:"days,omitempty" doc:"How long to keep samples. Default 35."`
	SummaryDays int64 `json:"summary_days,omitempty" doc:"How long to keep hourly summaries. Default 400."`
	MaxMiB      int64 `json:"max_mib,omitempty" doc:"Above this size the oldest samples are deleted. Default: a tenth of the space that was free at the first sample."`
	MaxSeries   int64 `json:"max_series,omitempty" doc:"Series with samples today or yesterday. Default 1500000."`
}

// WithDefaults fills in all limits except MaxMiB.
func (l MetricLimits) WithDefaults() MetricLimits {
	return MetricLimits{cmp.Or(l.Days, 35), cmp.Or(l.SummaryDays, DefaultDays), l.MaxMiB, cmp.Or(l.MaxSeries, 1_500_000)}
}

// Policies is the declared kind.
var Policies = resource.Declare(resource.Declaration[HistoryPolicy]{
	Name: "retention", Plural: "retention-policies", Class: "retention policy", Write: futago.RoleAdmin, Limit: 1,
	Doc:      "The retention policy, named default, limits the age and size of the history.",
	Example:  "name: default\nevents:\n  days: 400\n  max_mib: 10240\n  rules:\n    - {severities: [debug], days: 7}",
	Validate: (*HistoryPolicy).validate,
	Columns:  []string{"event days", "event MiB", "rules", "run MiB", "archive"},
	Row: func(p *HistoryPolicy) []string {
		return []string{limitText(p.Events.Days), limitText(p.Events.MaxMiB), fmt.Sprint(len(p.Events.Rules)), limitText(p.Runs.MaxMiB), p.Archive}
	},
})

func limitText(n int64) string {
	if n == 0 {
		return "unlimited"
	}
	return fmt.Sprint(n)
}

// Initial is the policy of a new cluster with this much free space. It leaves space for
// the search index, the log, the spool and a received snapshot.
func Initial(free uint64) HistoryPolicy {
	mib := min(int64(free>>20), maxMiB)
	return HistoryPolicy{
		Name: PolicyName, Events: EventLimits{Days: DefaultDays, MaxMiB: max(mib/5, 16)}, Runs: RunLimits{MaxMiB: max(mib/10, 16)},
	}
}

func (p *HistoryPolicy) validate() error {
	if p.Name != PolicyName {
		return futago.Errorf(futago.CodeInvalid, "name: must be %q", PolicyName)
	}
	if p.Archive != "" && !path.IsAbs(p.Archive) {
		return futago.Errorf(futago.CodeInvalid, "archive: %q is not an absolute path", p.Archive)
	}
	type bounded struct {
		field        string
		value, limit int64
	}
	numbers := []bounded{
		{"events.days", p.Events.Days, maxDays},
		{"events.max_mib", p.Events.MaxMiB, maxMiB},
		{"number of events.rules", int64(len(p.Events.Rules)), maxRules},
		{"alerts.days", p.Alerts.Days, maxDays},
		{"alerts.max_count", p.Alerts.MaxCount, 100 * DefaultAlertCount},
		{"runs.days", p.Runs.Days, maxDays},
		{"runs.session_days", p.Runs.SessionDays, maxDays},
		{"runs.max_mib", p.Runs.MaxMiB, maxMiB},
		{"runs.log_mib", p.Runs.LogMiB, maxMiB},
		{"metrics.days", p.Metrics.Days, maxDays},
		{"metrics.summary_days", p.Metrics.SummaryDays, maxDays},
		{"metrics.max_mib", p.Metrics.MaxMiB, maxMiB},
		{"metrics.max_series", p.Metrics.MaxSeries, 5_000_000},
	}
	for i, r := range p.Events.Rules {
		if err := r.Validate(); err != nil {
			return err
		}
		numbers = append(numbers, bounded{fmt.Sprintf("events.rules[%d].days", i), r.Days, maxDays})
	}
	for _, n := range numbers {
		if n.value < 0 || n.value > n.limit {
			return futago.Errorf(futago.CodeInvalid, "%s: %d is not between 0 and %d", n.field, n.value, n.limit)
		}
	}
	return nil
}

// Validate checks the names of the severities.
func (c EventClass) Validate() error {
	for _, name := range c.Severities {
		if err := new(futago.Severity).UnmarshalText([]byte(name)); err != nil {
			return err
		}
	}
	return nil
}

func (c EventClass) matches(k futago.Kind, s futago.Severity) bool {
	named := func(name string) bool {
		var v futago.Severity
		return v.UnmarshalText([]byte(name)) == nil && v == s
	}
	return (len(c.Kinds) == 0 || slices.Contains(c.Kinds, k)) && (len(c.Severities) == 0 || slices.ContainsFunc(c.Severities, named))
}

// Cutoffs returns which events have expired by now.
func (l EventLimits) Cutoffs(now time.Time) *Cutoffs {
	return newCutoffs(func(k futago.Kind, s futago.Severity) int64 {
		days := l.Days
		if i := slices.IndexFunc(l.Rules, func(r AgeRule) bool { return r.matches(k, s) }); i >= 0 {
			days = l.Rules[i].Days
		}
		if days == 0 {
			return Never
		}
		return now.Add(-time.Duration(days) * Day).UnixNano()
	})
}

// Before selects the events of the class that arrived before a time, in nanoseconds since 1970.
func (c EventClass) Before(at int64) *Cutoffs {
	return newCutoffs(func(k futago.Kind, s futago.Severity) int64 {
		if c.matches(k, s) {
			return at
		}
		return Never
	})
}
