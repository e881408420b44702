// Package situation works out what an operator must know of a node, monitor, job unit, trigger or
// channel besides its definition. It stores nothing. The API and every page of the console show its answer.
package situation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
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
	State      string      `json:"state,omitempty" doc:"The priority of a node or monitor, or the result of a job unit's newest session. A trigger is active, paused, waiting or failing, and a channel is ok, unknown, unused or failing."`
	Conditions []Condition `json:"conditions" nullable:"false" doc:"What else holds for the object now, the most urgent first."`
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
	Is      Word              `json:"is" enum:"failing,waiting,maintenance,unmanaged,paused,silenced" doc:"What holds."`
	Partly  bool              `json:"partly,omitempty" doc:"It holds for only some of the object's alerts, checks or triggers."`
	By      string            `json:"by,omitempty" doc:"Who caused it, if the caller may see that."`
	Reason  string            `json:"reason,omitempty" doc:"The author's comment, if the caller may see it."`
	Since   time.Time         `json:"since,omitzero" doc:"When it began."`
	Until   time.Time         `json:"until,omitzero" doc:"When it ends by itself."`
	Agent   futago.FacilityID `json:"agent,omitempty" doc:"The node for whose agent it waits."`
	Problem *futago.Fact      `json:"problem,omitempty" doc:"Why it is failing."`
	Object  string            `json:"object,omitempty" doc:"What causes it, such as silences/rack-move. Removing or changing that ends it."`
	Also    []string          `json:"also,omitempty" doc:"What else would no longer be silenced or paused without that object."`
	Recurs  bool              `json:"recurs,omitempty" doc:"That object also has later periods."`
}

// PausedUses begins the Object of a node whose own uses of templates are paused. Its ID follows.
const PausedUses = "template-uses/"

// Source is what situations are read from. Unless a field says otherwise, it is within the reader's
// role. A nil function has nothing. One with a range may return more than that selects.
type Source struct {
	Now func() time.Time
	// Nodes, Silences, Calendars and Hosts are those of the whole site, because they also affect
	// the objects of a reader who may not see them.
	Nodes     func(context.Context) (*node.Index, error)
	Silences  func(context.Context, record.Range) ([]alert.Silence, error)
	Calendars func(context.Context) ([]futago.CalendarState, error)
	Hosts     func(context.Context) ([]futago.GroupHostState, error)
	// Whole says that the reader sees all of those. Otherwise, these return what it sees.
	Whole       bool
	OwnNodes    func(context.Context) (*node.Index, error)
	OwnSilences func(context.Context, record.Range) ([]alert.Silence, error)
	OwnHosts    func(context.Context) ([]futago.GroupHostState, error)

	Monitors func(context.Context, record.Range) ([]monitoring.Monitor, error)
	Results  func(context.Context, monitoring.Query) (monitoring.Page, error)
	Alerts   func(context.Context, alert.Query) (alert.Page, error)
	Triggers func(context.Context, record.Range) ([]futago.TriggerStatus, error)
	Units    func(context.Context, record.Range) ([]futago.JobUnitHead, error)
	Unit     func(context.Context, futago.JobID) (futago.JobUnit, error)
	Sessions func(context.Context, futago.SessionQuery) (futago.SessionPage, error)
	Session  func(context.Context, string) (futago.SessionDetail, error)
	Run      func(context.Context, string) (futago.Run, error)
	Channels func(context.Context, record.Range) ([]notify.Channel, error)
	Routes   func(context.Context, record.Range) ([]alert.Route, error)
	// Delivered is [alert.Delivered]. It is nil unless the reader sees the alerts of all channels.
	Delivered func(context.Context, []string) (map[string]bool, error)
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

func listWithin[T any](ctx context.Context, read func(context.Context, record.Range) ([]T, error), within record.Range) ([]T, error) {
	if read == nil {
		return nil, nil
	}
	return read(ctx, within)
}

// maxSelected is up to how many objects or nodes a reading selects what belongs to them. Beyond that it reads all.
const maxSelected = 200

// Site has the conditions of one kind's objects at one time. It is safe for concurrent use.
type Site struct {
	kind Kind
	// names are the objects that were asked for, or nil for all.
	names    []string
	nodes    *node.Index
	silences silences
	// held has all conditions but silences, by the name of the object.
	held map[string][]Condition
	// states has those of triggers and channels.
	states map[string]string
	// monitorsOn has the monitors by their node or scope.
	monitorsOn map[futago.FacilityID][]*monitor
	// monitors and triggers are by name.
	monitors map[string]*monitor
	triggers map[string]*futago.TriggerStatus
	// unitNodes is only read for some units, or while a silence names nodes.
	unitNodes map[futago.JobID][]futago.FacilityID
}

// Read reads what the conditions of some objects of a kind follow from. Without names, it is for all of them.
func Read(ctx context.Context, from Source, kind Kind, names ...string) (*Site, error) {
	s := &Site{kind: kind, held: map[string][]Condition{}, states: map[string]string{}}
	if len(names) > 0 && len(names) <= maxSelected {
		s.names = names
	}
	var err error
	if s.nodes, err = from.Nodes(ctx); err != nil {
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
		err = cmp.Or(s.readSilences(ctx, from, nil), s.readChannels(ctx, from))
	}
	return s, err
}

// on selects the objects of a kind that can apply to the nodes of the named objects.
func (s *Site) on(k resource.Kind, nodes []futago.FacilityID) record.Range {
	if s.names == nil || len(nodes) > maxSelected {
		return record.Range{}
	}
	var places []futago.FacilityID
	for _, node := range nodes {
		places = append(places, s.nodes.Places(node)...)
	}
	return resource.On(k, places...)
}

// readSilences reads those that can cover the named objects, whose nodes are given.
func (s *Site) readSilences(ctx context.Context, from Source, nodes []futago.FacilityID) error {
	return s.silences.read(ctx, from, s.nodes, s.on(alert.Silences, nodes))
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

// State returns that of a trigger or channel. It is empty if the reader may not see it.
func (s *Site) State(name string) string { return s.states[name] }
