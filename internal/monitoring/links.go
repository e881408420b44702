package monitoring

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/text/compiled"
)

// LinkAlerts says whether a port's lost link raises an alert.
type LinkAlerts string

// The choices.
const (
	LinkAlert LinkAlerts = "alert"
	LinkQuiet LinkAlerts = "quiet"
)

// VanishedPorts is the key of the item that stands for the ports which a device no longer lists.
const VanishedPorts = "missing ports"

func (o Override) validateLink(t *Type) error {
	if o.Link == "" {
		return nil
	}
	if !t.ListsPorts {
		return invalidf("link: needs the SNMP table interfaces")
	}
	return oneOf("link", string(o.Link), string(LinkAlert), string(LinkQuiet))
}

// linkAlerts decides for one port. The last override that applies wins. An open alert outlasts a narrower
// choice of ports, as after an upgrade of the template.
func (p *Policy) linkAlerts(item *Item, port *Port, hasAlert bool) LinkAlerts {
	for _, o := range slices.Backward(p.overrides) {
		if o.Link != "" && (o.Key == "" || o.Key == item.Key) {
			return o.Link
		}
	}
	isChosen := p.Include != "" || item.Port.Chosen
	if !p.SNMP.ChoosesLinks() || isChosen || port.Important || hasAlert {
		return LinkAlert
	}
	return LinkQuiet
}

// SetLink has a port's lost link raise an alert on the node, or not.
func (e Exceptions) SetLink(key string, choice LinkAlerts) {
	var kept []Override
	for _, o := range e.Monitor.Overrides {
		wasChoice := o.On == e.Node && o.Key == key && o.Link != ""
		if wasChoice {
			o.Link = ""
		}
		if !wasChoice || o.Disabled || len(o.Thresholds) > 0 {
			kept = append(kept, o)
		}
	}
	e.Monitor.Overrides = append(kept, Override{On: e.Node, Key: key, Link: choice}) //nolint:gocritic // kept is a new list
}

// withPortHistory decides what each port's state means, and reports the ports that have vanished.
func (s *State) withPortHistory(p *Policy, r Result) Result {
	if !r.complete() {
		return r
	}
	r = slices.Clone(r)
	unjudged := make(map[string]*Port, len(s.ports))
	for i := range s.ports {
		unjudged[s.ports[i].Key] = &s.ports[i]
	}
	for n := range r {
		port := unjudged[r[n].Key]
		if port == nil { // an older relay does not say which port it is
			port = &Port{}
		}
		delete(unjudged, r[n].Key)
		s.judgeLink(p, &r[n], port)
	}
	r = append(r, s.standInsOfPorts(p, unjudged)...)
	s.ports = slices.DeleteFunc(s.ports, func(port Port) bool { return port.Presence == portMissing && !port.Expected })
	return r
}

// judgeLink applies a port's history to its item. Resolving the alert of a lost link makes the port unused again.
func (s *State) judgeLink(p *Policy, item *Item, port *Port) {
	i := s.item(item.Key)
	i.used = i.used || port.Expected
	if item.Outcome == Down && i.lossAccepted() {
		i.used, port.Expected, port.Important = false, false, false
		i.problems = slices.DeleteFunc(i.problems, i.reportsLoss)
	}
	if item.Outcome != Down {
		port.Expected = port.Expected || item.Port.Physical
		port.Important = port.Important || item.Port.Important
	}
	if item.Outcome == Down && item.Port.Important && i.used { // every port of its device is
		port.Important = true
	}
	item.Port.link = p.linkAlerts(item, port, item.Outcome == Down && i.hasLoss())
	port.Quiet = item.Port.link == LinkQuiet
	item.lost = item.Outcome == Down || item.Outcome == Pending
	s.judgeUsage(p, item, i)
	judgeSpeed(item, port, i)
	switch {
	case item.Outcome != Down || !i.used:
	case port.Quiet:
		*item = item.Saying(alertfact.QuietLinkDown.New(fact.Sentence(item.Message)))
		item.Outcome, item.Inapplicable = "", true
	default:
		item.Condition = alert.LinkDown(item.Key)
	}
}

// standInsOfPorts returns the items that report the missing ones of some ports. A port whose link has an open alert keeps that.
func (s *State) standInsOfPorts(p *Policy, unjudged map[string]*Port) (standIns Result) {
	summary := s.find(VanishedPorts)
	isAccepted := summary != nil && summary.lossAccepted()
	var vanished []string
	isRetired := false
	brief := compiled.Brief()
	for k := range s.ports {
		port := &s.ports[k]
		if unjudged[port.Key] == nil {
			continue
		}
		i := s.find(port.Key)
		hasAlert := i != nil && i.hasLoss()
		switch {
		case port.Presence != portMissing:
			port.Expected, port.Quiet = false, port.Quiet || !port.IsShut()
		case !port.Expected:
		case !p.selects(brief, port.Key, "") && brief.Err() == nil, hasAlert && i.lossAccepted(), !hasAlert && isAccepted:
			port.Expected, isRetired = false, true
		case hasAlert:
			standIns = append(standIns, Item{Key: port.Key, Outcome: Down, Condition: alert.LinkDown(port.Key), lost: true}.Saying(alertfact.PortVanished.New()))
		default:
			vanished = append(vanished, port.Key)
		}
	}
	before := s.vanished
	s.vanished = len(vanished)
	switch {
	case len(vanished) > 0:
		item := Item{Key: VanishedPorts, spread: before > 0 && len(vanished) > before}
		return append(standIns, item.lostSaying(alertfact.PortsVanished.New(len(vanished), abridged(vanished))))
	case summary != nil && summary.alerts() && !isRetired:
		return append(standIns, Item{Key: VanishedPorts, Absent: true}.Saying(alertfact.PortsReturned.New()))
	}
	return standIns
}

// abridged lists the first names and the last one.
func abridged(names []string) string {
	const shown = 5
	if len(names) > shown+1 {
		names = append(slices.Clone(names[:shown]), "…", names[len(names)-1])
	}
	return strings.Join(names, ", ")
}
