package situation

import (
	"context"
	"math"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const channelFailing = "channel-failing"

// Unused is the state of a channel that no route leads to, and that sends no heartbeat.
const Unused = "unused"

func (s *Site) readChannels(ctx context.Context, from Source) error {
	if from.Alerts == nil {
		return nil
	}
	// With a cursor, no monitor is asked for its status.
	page, err := from.Alerts(ctx, alert.Query{Name: channelFailing, Cursor: math.MaxUint64, Limit: futago.MaxPage})
	if err != nil {
		return err
	}
	for i := range page.Alerts {
		if a := &page.Alerts[i]; a.Source == alert.FromSystem {
			said := alert.Said(a.Source, a.Message, a.Fact)
			if fact.Is(said, alertfact.ChannelFailing) && said.Cause != nil {
				said = said.Cause
			}
			s.hold(a.Key, Condition{Is: Failing, Partly: a.Partial, Since: a.Since, Problem: said})
			s.states[a.Key] = string(Failing)
		}
	}
	return s.readDeliveries(ctx, from)
}

// readDeliveries gives a state to the channels that are not failing. Only a delivered message makes one ok.
func (s *Site) readDeliveries(ctx context.Context, from Source) error {
	if from.Delivered == nil || from.Channels == nil || from.Routes == nil {
		return nil
	}
	channels, err := from.Channels(ctx, record.Range{Names: s.names})
	if err != nil {
		return err
	}
	routed, err := routedChannels(ctx, from)
	if err != nil {
		return err
	}
	var used []string
	for i := range channels {
		switch c := &channels[i]; {
		case s.states[c.Name] != "":
		case routed[c.Name] || c.Heartbeat != nil:
			used = append(used, c.Name)
		default:
			s.states[c.Name] = Unused
		}
	}
	delivered, err := from.Delivered(ctx, used)
	for _, name := range used {
		s.states[name] = string(alert.Unknown)
		if delivered[name] {
			s.states[name] = string(alert.OK)
		}
	}
	return err
}

func routedChannels(ctx context.Context, from Source) (map[string]bool, error) {
	routes, err := from.Routes(ctx, record.Range{})
	routed := map[string]bool{}
	for i := range routes {
		names := slices.Clone(routes[i].Channels)
		for _, step := range routes[i].Escalate {
			names = append(names, step.Channels...)
		}
		for _, name := range names {
			routed[name] = true
		}
	}
	return routed, err
}

func (s *Site) channelSilences(name string) []Condition {
	var found coverers
	for _, silence := range s.silences.unplaced {
		found.add(silence, silence.Coverage(s.nodes, alert.Possible{Names: []string{channelFailing}, Key: name}))
	}
	return found.conditions(found.whole, func(x *silence) []string { return x.reach })
}
