// Package volume lists the senders with the most events.
package volume

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Path is the REST path of the list.
const Path = "/api/v1/event-senders"

// Query selects the senders.
type Query struct {
	// Limit is how many senders each period has.
	Limit int
	// Visible, if set, leaves out the senders of whose nodes it accepts none.
	Visible func(futago.FacilityID) bool
}

// EventSender is one address with one host name.
type EventSender struct {
	Address string              `json:"address,omitzero"`
	Host    string              `json:"host,omitzero" doc:"The host or facility that its messages name."`
	Nodes   []futago.FacilityID `json:"nodes"`
	Events  uint64              `json:"events" doc:"Stored events. Folded repeats and discarded messages do not count."`
}

// SenderPeriod has the largest senders since a time.
type SenderPeriod struct {
	From     time.Time     `json:"from"`
	Events   uint64        `json:"events" doc:"Of all senders."`
	Senders  []EventSender `json:"senders" doc:"The largest first."`
	Complete bool          `json:"complete" doc:"False if the count timed out or met too many senders, so that the numbers are too low."`
}

// LargestSenders are those of the last hour and of the last day.
type LargestSenders struct {
	Hour SenderPeriod `json:"hour"`
	Day  SenderPeriod `json:"day"`
}

// Fill ranks the counts of the period's origins.
func (p *SenderPeriod) Fill(q Query, counts map[futago.Origin]uint64, nodes *node.Index) {
	p.Senders = []EventSender{}
	for origin, n := range counts {
		s := EventSender{Host: cmp.Or(origin.Host, string(origin.Facility)), Nodes: nodes.Origin(origin), Events: n}
		if q.Visible != nil {
			s.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), func(id futago.FacilityID) bool { return !q.Visible(id) })
		}
		if len(s.Nodes) == 0 {
			continue
		}
		if origin.Address.IsValid() {
			s.Address = origin.Address.String()
		}
		p.Senders, p.Events = append(p.Senders, s), p.Events+n
	}
	slices.SortFunc(p.Senders, func(a, b EventSender) int {
		return cmp.Or(cmp.Compare(b.Events, a.Events), cmp.Compare(a.Address, b.Address), cmp.Compare(a.Host, b.Host))
	})
	p.Senders = p.Senders[:min(len(p.Senders), q.Limit)]
}

// Percent returns a sender's share of the period's events.
func (p SenderPeriod) Percent(s EventSender) uint64 { return (100*s.Events + p.Events/2) / p.Events }
