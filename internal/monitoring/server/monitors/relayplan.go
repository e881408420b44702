package monitors

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/charset"
)

// maxRelayedBytes keeps the checks of one via well within the answer that an agent reads.
const maxRelayedBytes = 32 << 20

// relayGroup is the checks that have the same via. One member runs them all.
type relayGroup struct {
	members     []futago.FacilityID
	assignments []*monitoring.Assignment
	revision    string
	bytes       int
}

// problem says why no member can be given the checks, if that follows from the configuration.
func (g *relayGroup) problem(via futago.FacilityID) string {
	switch {
	case len(g.members) == 0:
		return fmt.Sprintf("relay %s does not exist or has no managed node", via)
	case g.bytes > maxRelayedBytes:
		return fmt.Sprintf("the checks of relay %s exceed %d MiB; divide them among several relays", via, maxRelayedBytes>>20)
	}
	return ""
}

// deviceData is what relays need of MIBs and device profiles.
type deviceData struct {
	names    *mib.Table
	profiles json.RawMessage
	revision string
}

func watchDeviceData(names *task.View[*mib.Table]) *task.View[*deviceData] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *deviceData) (*deviceData, error) {
		table, errNames := names.Get(ctx, r)
		site, err := device.Profiles.All(ctx, r.Records())
		if err := errors.Join(errNames, err); err != nil {
			return nil, err
		}
		portable, err := device.NewPortable(site, table.Resolve)
		if err != nil {
			return nil, err
		}
		portable.MIBs = device.NewMIBs(site, table)
		doc, err := json.Marshal(portable)
		return &deviceData{table, doc, resource.Revision(doc)}, err
	}, names, task.Class(device.Profiles.Class))
}

// needsDeviceData reports whether MIBs or profiles affect a check.
func needsDeviceData(c *monitoring.Check) bool {
	return c.SNMP != nil && (c.SNMP.Named() || c.SNMP.Profiled())
}

// sameRelay reports whether an instance of an unchanged monitor and node is still relayed as it was.
func (c *config) sameRelay(in *instance, n *futago.Node) bool {
	if in.via != in.relay(monitoring.ViaOf(c.nodes, n)) {
		return false
	}
	if in.via == "" && !in.policy.ChecksLocalhost() || !needsDeviceData(&in.policy.Check) {
		return true
	}
	data, _ := c.devices() // without any, the instance reports the error
	return data == in.devices
}

// newInstance returns a monitor's instance on a node, with its relay if it has one.
func (c *config) newInstance(d *definition, p *monitoring.Policy, n *futago.Node) *instance {
	credential, err := c.credentialFor(d.Monitor, n.ID)
	host := credential.OnNode(n)
	if p.ChecksLocalhost() {
		host = monitoring.AtLocalhost(host)
	}
	host, secrets, errSecrets := openVariables(host, &p.Check, c.keys)
	in := newInstance(d, p, host)
	in.variableSecrets = secrets
	in.credential, in.err, in.lacksAccount = credential, err, err != nil && d.Account() != ""
	in.err = cmp.Or(in.err, errSecrets)
	if in.err != nil {
		in.assignment = nil // the leader reports it
	}
	in.via = in.relay(monitoring.ViaOf(c.nodes, n))
	if (in.via != "" || p.ChecksLocalhost()) && in.err == nil {
		in.assignment, in.err = c.relayed(in)
	}
	return in
}

func (c *config) relayed(in *instance) (*monitoring.Assignment, error) {
	d := in.definition
	if d.err != nil {
		return nil, d.err
	}
	check, err := in.filledCheck(c.keys)
	if err != nil {
		return nil, err
	}
	if needsDeviceData(&check) {
		if in.devices, err = c.devices(); err != nil {
			return nil, fmt.Errorf("the MIBs and device profiles cannot be loaded: %w", err)
		}
		if *check.SNMP, err = numericOIDs(in.devices.names, *check.SNMP); err != nil {
			return nil, err
		}
	}
	t, err := monitoring.NewTarget(&check, in.host, c.keys)
	if err != nil {
		return nil, err
	}
	t.Local = d.ChecksLocalhost()
	return &monitoring.Assignment{
		Monitor: d.Name, Node: in.node, Every: futago.Duration(d.Interval()), Timeout: futago.Duration(d.TimeLimit()), Calendar: d.Calendar,
		Check: check, Selection: in.policy.Selection(), Charset: charset.OfNode(in.host.Variables), Target: t, Revision: digest(digest(check) + digest(t)),
		Unit: d.Unit,
	}, nil
}

// relayMembers returns the nodes that may run the checks of a via, in the order of their IDs.
func (c *config) relayMembers(via futago.FacilityID) (members []futago.FacilityID) {
	for _, n := range c.nodes.Members(via) {
		if !n.Unmanaged {
			members = append(members, n.ID)
		}
	}
	return members
}

// planRelays takes the groups whose checks have not changed from old.
func (c *config) planRelays(ch change, old *config) {
	c.relays, c.relaying = map[futago.FacilityID]*relayGroup{}, map[futago.FacilityID][]futago.FacilityID{}
	outdated := map[futago.FacilityID]bool{}
	for _, in := range slices.Concat(ch.added, ch.replaced) {
		outdated[in.via] = true
	}
	for _, via := range slices.Sorted(maps.Keys(c.viaCounts)) {
		var g relayGroup
		if outdated[via] || c.basis != old.basis {
			g = c.groupOf(via)
		} else if old.relays[via] != nil {
			g = *old.relays[via]
		}
		if g.assignments == nil {
			continue
		}
		g.members, c.relays[via] = c.relayMembers(via), &g
		for _, id := range g.members {
			c.relaying[id] = append(c.relaying[id], via)
		}
	}
}

// groupOf returns the checks of a via, without its members.
func (c *config) groupOf(via futago.FacilityID) (g relayGroup) {
	calendars := digest(c.stored)
	for _, in := range c.instances {
		a := in.assignment
		if in.via != via || a == nil {
			continue
		}
		inputs := g.revision + in.String() + in.definition.revision + a.Revision + digest(a.Selection.Keys)
		if a.Calendar != "" {
			inputs += calendars
		}
		if in.devices != nil {
			inputs += in.devices.revision
		}
		const otherBytes = 1 << 10 // of an assignment without its check
		g.assignments, g.revision, g.bytes = append(g.assignments, a), resource.Revision([]byte(inputs)), g.bytes+a.Target.CheckBytes+otherBytes
	}
	return g
}

// relayProblems lists the relays that the configuration leaves unusable.
func (c *config) relayProblems() string {
	var list []string
	for _, via := range slices.Sorted(maps.Keys(c.relays)) {
		if g := c.relays[via]; g.problem(via) != "" {
			list = append(list, fmt.Sprintf("%d checks have no data: %s", len(g.assignments), g.problem(via)))
		}
	}
	const maxBytes = 900
	return monitoring.Clip(strings.Join(list, "; "), maxBytes)
}

func (c *config) relaySignal() alert.Signal {
	s := alert.Signal{Source: alert.FromSystem, Name: "relay-unusable", Priority: alert.Critical, Message: c.relayProblems()}
	if s.Message == "" {
		s.Priority, s.Message = alert.OK, "each relay in use has a node"
	}
	return s
}

// addRelayed adds to a plan what the agent checks for other nodes.
func (c *config) addRelayed(plan *monitoring.Plan, groups []*relayGroup) error {
	for _, a := range plan.Assignments {
		if a.Target != nil {
			plan.Relayed = append(plan.Relayed, a)
		}
	}
	plan.Assignments = slices.DeleteFunc(plan.Assignments, func(a monitoring.Assignment) bool { return a.Target != nil })
	for _, g := range groups {
		for _, a := range g.assignments {
			plan.Relayed = append(plan.Relayed, *a)
		}
	}
	if !slices.ContainsFunc(plan.Relayed, func(a monitoring.Assignment) bool { return a.Check.SNMP != nil && a.Check.SNMP.Profiled() }) {
		return nil
	}
	data, err := c.devices()
	if err == nil {
		plan.Profiles = data.profiles
	}
	return err
}
