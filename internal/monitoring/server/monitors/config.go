package monitors

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// startPace is the time between the first checks of new instances.
const startPace = time.Millisecond

// config is the monitoring configuration at one moment. It is immutable.
type config struct {
	revision task.Revision
	// basis is the revision of the calendars, credentials and device data, and upgraded that of the upgrades.
	basis     task.Revision
	upgraded  task.Revision
	records   record.Reader
	log       record.Log
	nodes     *node.Index
	calendars map[string]*calendar.Calendar
	stored    []futago.Calendar

	definitions []*definition // sorted by name
	monitors    map[string]*definition
	monitorsOn  map[futago.FacilityID][]*definition // the enabled ones, by their node or scope

	instances []*instance                       // sorted by target
	byNode    map[futago.FacilityID][]*instance // likewise
	// unprepared has the nodes of the instances with an error, which each load tries again.
	unprepared []futago.FacilityID
	plans      map[futago.FacilityID]nodePlan
	upgrades   upgrades
	faults     map[string]*futago.Fact // by monitor
	omitted    int                     // instances over the limit
	// alerting has the pairs with open alerts. Only the config before a leader's first has it.
	alerting map[target]bool
	// siteChecks is findSiteChecks, which runs on first use.
	siteChecks func() map[server][]*instance
	// downOf has the member of each template that says whether its service is down.
	downOf func() map[string]string
	// dependencies has those on parents, by each node or scope that they are on.
	dependencies func() map[futago.FacilityID][]*alert.Dependency

	keys      resource.Keys
	devices   func() (*deviceData, error)               // loads them on first use
	viaCounts map[futago.FacilityID]int                 // how many instances have each via
	relays    map[futago.FacilityID]*relayGroup         // by via
	relaying  map[futago.FacilityID][]futago.FacilityID // the vias of each member

	credentials monitoring.CredentialSet
}

// definition is a monitor with its secrets opened.
type definition struct {
	*monitoring.Policy
	revision string
	err      error // why it cannot run
	masked   sharedMask
	object   safemode.Object
	slow     atomic.Bool // its last PromQL query was slow
	// fault is why it cannot report its problem, if it judges anything.
	fault *futago.Fact
	// ofNodes replace it on the nodes that have values of their own.
	ofNodes map[futago.FacilityID]*definition
	// stored has the documents of a monitor with uses. Safe mode knows the monitor by all of them.
	stored nodeuse.Monitor
	// withoutParts replaces it until the upgrade of checks, if it leaves optional parts open.
	withoutParts *definition
}

var agentConnection = &definition{Policy: monitoring.NewPolicy(&monitoring.Monitor{
	Name: monitoring.AgentConnection, Every: futago.Duration(monitoring.AgentConnectionEvery), Agent: &monitoring.NoOptions{},
})}

type target struct {
	monitor string
	node    futago.FacilityID
}

func (t target) String() string { return t.monitor + "/" + string(t.node) }

func (t target) subject(key string) alert.Subject {
	return alert.Subject{Source: alert.FromMonitor, Name: t.monitor, Node: string(t.node), Key: key}
}

func (t target) compare(other target) int {
	return cmp.Or(cmp.Compare(t.monitor, other.monitor), cmp.Compare(t.node, other.node))
}

func (c *config) find(t target) *instance {
	list := c.byNode[t.node]
	if i, found := slices.BinarySearchFunc(list, t, (*instance).compare); found {
		return list[i]
	}
	return nil
}

func (c *config) operates(name string, at time.Time) bool {
	return c.calendars[name] == nil || c.calendars[name].Operates(at)
}

// views are the stored parts of a config.
type views struct {
	monitors     *task.View[[]*definition]
	calendars    *task.View[*task.Calendars]
	devices      *task.View[*deviceData]
	credentials  *task.View[[]*monitoring.Credential]
	downOf       *task.View[func() map[string]string]
	dependencies *task.View[[]alert.Dependency]
	upgrades     *task.View[upgrades]
	all          task.Sources // these and the nodes
	basis        task.Sources
	keys         resource.Keys
}

func newViews(keys resource.Keys, names *task.View[*mib.Table]) views {
	var monitors *task.View[[]*definition]
	previous := func(m *monitoring.Monitor) *definition {
		list := monitors.Last()
		i, found := slices.BinarySearchFunc(list, m.Name, func(d *definition, name string) int { return cmp.Compare(d.Name, name) })
		if !found {
			return nil
		}
		return list[i]
	}
	define := func(doc record.Doc, withParts bool) (*definition, error) {
		var m monitoring.Monitor
		if err := json.Unmarshal(doc.Value, &m); err != nil {
			return nil, err
		}
		if !withParts {
			m.Check = m.WithOptionalParts(false)
		}
		revision, ofUses := sharedRevision(m), useRevisions(&m)
		d := &definition{Policy: monitoring.NewPolicy(&m), revision: revision, err: resource.Open(&m, keys), object: safemode.Of(safemode.Monitors, doc)}
		d.fault = faultOf(d)
		if len(m.Uses) > 0 {
			d.stored = nodeuse.Split(doc)
		}
		return d.withUses(ofUses, previous(&m)), nil
	}
	monitors = task.WatchObjects(safemode.Monitors, func(doc record.Doc) (*definition, error) {
		d, err := define(doc, true)
		if err == nil && d.LeavesPartsOpen() {
			d.withoutParts, err = define(doc, false)
		}
		return d, err
	}, suspended, reviser(keys))
	upgraded := watchUpgrades()
	calendars, devices := task.WatchCalendars(), watchDeviceData(names)
	credentials := task.WatchAll(record.Class[*monitoring.Credential](monitoring.Credentials.Class))
	downOf := watchDownMonitors()
	dependencies := task.WatchAll(alert.Dependencies.Records())
	all := task.From(monitors, calendars, devices, credentials, downOf, dependencies, upgraded, task.Nodes)
	basis := task.From(calendars, devices, credentials)
	return views{monitors, calendars, devices, credentials, downOf, dependencies, upgraded, all, basis, keys}
}

// outdated reports whether anything that c was made from has changed.
func (v views) outdated(c *config, replica *task.Replica) bool {
	return c == nil || c.revision != v.all.Revision(replica)
}

// maxRereads is how often the monitors are read again because they changed meanwhile.
const maxRereads = 10

// monitorsAndNodes reads both as of one log entry, because a node and its values in a monitor change together.
func (v views) monitorsAndNodes(ctx context.Context, replica *task.Replica) (list []*definition, nodes *node.Index, err error) {
	source := task.From(v.monitors)
	for range maxRereads {
		revision := source.Revision(replica)
		if list, err = v.monitors.Get(ctx, replica); err != nil {
			break
		}
		nodes, err = replica.Repository(ctx)
		if err != nil || source.Revision(replica) == revision {
			break
		}
	}
	return list, nodes, err
}

// load returns the stored configuration, and how it differs from old.
func (v views) load(ctx context.Context, replica *task.Replica, old *config) (*config, change, error) {
	c := &config{revision: v.all.Revision(replica), basis: v.basis.Revision(replica), records: replica.Records()}
	c.upgraded = task.From(v.upgrades).Revision(replica)
	list, nodes, err := v.monitorsAndNodes(ctx, replica)
	calendars, errCalendars := v.calendars.Get(ctx, replica)
	credentials, errCredentials := v.credentials.Get(ctx, replica)
	downOf, errTemplates := v.downOf.Get(ctx, replica)
	dependencies, errDependencies := v.dependencies.Get(ctx, replica)
	upgraded, errUpgrades := v.upgrades.Get(ctx, replica) // after the monitors, so that none is newer than its mark
	if err := errors.Join(err, errCalendars, errCredentials, errTemplates, errDependencies, errUpgrades); err != nil {
		return nil, change{}, err
	}
	c.upgrades = upgraded
	c.nodes, c.stored, c.calendars = nodes, calendars.Stored, calendars.Compiled
	c.keys, c.downOf = v.keys, downOf
	c.setMonitors(upgraded.applied(list), old)
	c.faults = c.findFaults()
	c.devices = sync.OnceValues(func() (*deviceData, error) { return v.devices.Get(ctx, replica) })
	c.setCredentials(credentials)
	c.siteChecks = sync.OnceValue(c.findSiteChecks)
	c.dependencies = sync.OnceValue(func() map[futago.FacilityID][]*alert.Dependency { return byDependent(dependencies) })
	return c, c.follow(old, monitoring.MaxPairs), nil
}

// reload applies the stored configuration. A changed instance keeps its state.
func (e *Engine) reload(ctx context.Context, replica *task.Replica) error {
	old := e.config.Load()
	first := old == nil
	if first {
		old = &config{nodes: node.New(nil, nil), alerting: map[target]bool{}}
		if err := eachProblem(ctx, replica.Records(), func(t target, _ *alert.Alert) { old.alerting[t] = true }); err != nil {
			return err
		}
		faults, err := alertedFaults(ctx, replica.Records())
		if err != nil {
			return err
		}
		old.faults = faults
	}
	c, ch, err := e.views.load(ctx, replica, old)
	if err == nil && first {
		err = errors.Join(e.restore(ctx, replica.Records(), c), e.pruneCursors(ctx, replica))
	}
	if err != nil {
		return err
	}
	c.log = e.env.RecordLog(replica)
	added, replaced := ch.added, ch.replaced
	e.mu.Lock()
	for _, in := range replaced {
		in.stop()
		if next := c.find(in.target); next != nil {
			next.state, next.at, next.stored = in.state, in.at, in.stored
			next.sampling, next.eventPolls = in.sampling, in.eventPolls
			next.inheritDemand(in)
			e.succeed(in, next)
			e.endReplacedPage(in, next)
		} else {
			e.retire(in, c.whyRetired(in.target))
		}
	}
	for _, in := range added {
		in.inherited = first
		in.noteUpgrade(c.upgrades, old.find(in.target), e.env.Now())
		if first && in.assignment != nil { // its last result went to another leader
			in.demand = &demand{since: time.Now()}
		}
	}
	if first || c.omitted != old.omitted {
		e.signals = append(e.signals, c.limitSignal())
	}
	if first || c.relayProblems() != old.relayProblems() {
		e.signals = append(e.signals, c.relaySignal())
	}
	e.signals = append(e.signals, c.faultSignals(old)...)
	e.pruneIdentities(c)
	e.pruneEvents(c)
	e.config.Store(c)
	e.mu.Unlock()
	for _, in := range added {
		e.start(ctx, in, time.Duration(len(added))*startPace)
	}
	e.chooseRelays()
	if nodes := append(c.replanned(ch.nodes, old), c.replannedRelays(old)...); len(nodes) > 0 {
		e.o.Agents.News(nodes...)
	}
	return nil
}

func (c *config) limitSignal() alert.Signal {
	s := alert.Signal{Source: alert.FromSystem, Name: "too-many-monitors", Priority: alert.OK, Message: "all monitors run"}
	if c.omitted > 0 {
		s.Priority, s.Message = alert.Critical, fmt.Sprintf("%d pairs of monitor and node are not checked; the limit is %d", c.omitted, monitoring.MaxPairs)
	}
	return s
}
