// Package situation works out what an operator must know of a node, monitor, job unit, trigger or
// channel besides its definition. It stores nothing. The API and every page of the console show its answer.
package situation

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/repository"
)

// Kind is the plural of a kind of object that has a situation.
type Kind string

// The kinds.
const (
	Nodes    Kind = "nodes"
	Monitors Kind = "monitors"
	Jobs     Kind = "jobs"
	Triggers Kind = "triggers"
	Channels Kind = "channels"
)

// Kinds lists them all.
var Kinds = []Kind{Nodes, Monitors, Jobs, Triggers, Channels}

// Situation is an object's state, and what else holds for it now.
type Situation struct {
	// State is the priority of a node or monitor, or the result of a job unit's newest session.
	State      string      `json:"state,omitempty"`
	Conditions []Condition `json:"conditions"`
}

// Word names a condition.
type Word string

// The conditions.
const (
	Failing     Word = "failing"
	Waiting     Word = "waiting"
	Maintenance Word = "maintenance"
	Unmanaged   Word = "unmanaged"
	Paused      Word = "paused"
	Silenced    Word = "silenced"
)

// Condition is one thing that holds for an object.
type Condition struct {
	Is Word `json:"is"`
	// Partly says that it holds for only some of the object's alerts, checks or triggers.
	Partly bool `json:"partly,omitempty"`
	// By and Reason are empty if the reader may not see them.
	By     string    `json:"by,omitempty"`
	Reason string    `json:"reason,omitempty"`
	Since  time.Time `json:"since,omitzero"`
	Until  time.Time `json:"until,omitzero"`
	// Agent is the node for whose agent it waits.
	Agent   futago.FacilityID `json:"agent,omitempty"`
	Problem *futago.Fact      `json:"problem,omitempty"`
	// Object is what causes it, such as silences/rack-move. Removing or changing that ends it.
	Object string `json:"object,omitempty"`
	// Also names what else would no longer be silenced or paused without that object.
	Also []string `json:"also,omitempty"`
	// Recurs says that the object also has later periods.
	Recurs bool `json:"recurs,omitempty"`
}

// PausedUses begins the Object of a node whose own uses of templates are paused. Its ID follows.
const PausedUses = "template-uses/"

// Source is what situations are read from. Unless a field says otherwise, it is within the reader's
// role. A nil function has nothing.
type Source struct {
	Now func() time.Time
	// Nodes, Silences, Calendars and Hosts are those of the whole site, because they also affect
	// the objects of a reader who may not see them.
	Nodes     func(context.Context) (*repository.Index, error)
	Silences  func(context.Context) ([]alert.Silence, error)
	Calendars func(context.Context) ([]futago.CalendarState, error)
	Hosts     func(context.Context) ([]futago.GroupHostState, error)
	// Whole says that the reader sees all of those. Otherwise, these return what it sees.
	Whole       bool
	OwnNodes    func(context.Context) (*repository.Index, error)
	OwnSilences func(context.Context) ([]alert.Silence, error)
	OwnHosts    func(context.Context) ([]futago.GroupHostState, error)

	Monitors func(context.Context) ([]monitoring.Monitor, error)
	Results  func(context.Context, monitoring.Query) (monitoring.Page, error)
	Alerts   func(context.Context, alert.Query) (alert.Page, error)
	Triggers func(context.Context) ([]futago.TriggerStatus, error)
	Units    func(context.Context) ([]futago.JobUnitHead, error)
	Unit     func(context.Context, futago.JobID) (futago.JobUnit, error)
	Sessions func(context.Context, futago.SessionQuery) (futago.SessionPage, error)
	Session  func(context.Context, string) (futago.SessionDetail, error)
	Run      func(context.Context, string) (futago.Run, error)
	// Audit is the whole trail. Shown returns a change as the reader may see it, if at all.
	Audit func(context.Context, access.Query) (access.Page, error)
	Shown func(access.Change) (access.Change, bool)
}

func listOf[T any](ctx context.Context, read func(context.Context) ([]T, error)) ([]T, error) {
	if read == nil {
		return nil, nil
	}
	return read(ctx)
}

// Site has the conditions of one kind's objects at one time. It is safe for concurrent use.
type Site struct {
	kind     Kind
	nodes    *repository.Index
	silences silences
	// held has all conditions but silences, by the name of the object.
	held map[string][]Condition
	// monitors and triggers are by name.
	monitors map[string]*monitoring.Policy
	triggers map[string]*futago.TriggerStatus
	// unitNodes is only read while a silence names nodes.
	unitNodes map[futago.JobID][]futago.FacilityID
}

// Read reads what the conditions of a kind follow from.
func Read(ctx context.Context, from Source, kind Kind) (*Site, error) {
	s := &Site{kind: kind, held: map[string][]Condition{}}
	var err error
	if s.nodes, err = from.Nodes(ctx); err != nil {
		return nil, err
	}
	if err := s.silences.read(ctx, from, s.nodes); err != nil {
		return nil, err
	}
	switch kind {
	case Nodes:
		err = s.readNodes(ctx, from)
	case Monitors:
		err = s.readMonitors(ctx, from)
	case Jobs, Triggers:
		err = s.readJobs(ctx, from)
	case Channels:
		err = s.readChannels(ctx, from)
	}
	return s, err
}

func (s *Site) hold(name string, c Condition) { s.held[name] = append(s.held[name], c) }

// Of returns the conditions of an object, the most urgent first.
func (s *Site) Of(name string) []Condition {
	var silenced []Condition
	switch s.kind {
	case Nodes:
		silenced = s.nodeSilences(futago.FacilityID(name))
	case Monitors:
		silenced = s.monitorSilences(name)
	case Jobs:
		silenced = s.unitSilences(futago.JobID(name))
	case Triggers:
		if t := s.triggers[name]; t != nil {
			silenced = s.unitSilences(t.Start.Unit)
		}
	case Channels:
		silenced = s.channelSilences(name)
	}
	return slices.Concat(s.held[name], silenced)
}

const channelFailing = "channel-failing"

func (s *Site) readChannels(ctx context.Context, from Source) error {
	if from.Alerts == nil {
		return nil
	}
	// With a cursor, no monitor is asked for its status.
	page, err := from.Alerts(ctx, alert.Query{Name: channelFailing, Cursor: math.MaxUint64, Limit: futago.MaxPage})
	for i := range page.Alerts {
		if a := &page.Alerts[i]; a.Source == alert.FromSystem {
			said := alert.Said(a.Source, a.Message, a.Fact)
			if fact.Is(said, alertfact.ChannelFailing) && said.Cause != nil {
				said = said.Cause
			}
			s.hold(a.Key, Condition{Is: Failing, Partly: a.Partial, Since: a.Since, Problem: said})
		}
	}
	return err
}

func (s *Site) channelSilences(name string) []Condition {
	var found coverers
	for _, silence := range s.silences.unplaced {
		found.add(silence, silence.Coverage(s.nodes, alert.Possible{Names: []string{channelFailing}, Key: name}))
	}
	return found.conditions(found.whole, func(x *silence) []string { return x.reach })
}
