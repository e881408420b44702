package console

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/volume"
	"github.com/futago/futago/internal/futago"
)

// listedSenders is how many senders the page shows for each period.
const listedSenders = 20

type sendersBody struct{ Hour, Day senderPeriod }

type senderPeriod struct{ volume.SenderPeriod }

// EventsLink leads to a sender's events of the period.
func (p senderPeriod) EventsLink(s volume.EventSender) string {
	f := form{From: p.From.Format(time.RFC3339), Facility: string(s.Nodes[0])}
	if s.Nodes[0] == futago.ScopeUnregistered {
		f.Facility, f.Source = "", s.Address
	}
	return f.link(0)
}

// DiscardLink leads to the form of a rule that discards a sender's syslog messages.
func (senderPeriod) DiscardLink(s volume.EventSender) string {
	r := eventrule.Rule{Discard: true, Event: eventrule.Match{Source: s.Address, Kinds: []futago.Kind{futago.KindSyslog}}}
	if s.Nodes[0] != futago.ScopeUnregistered { // the address may be a relay's
		r.On = s.Nodes[0]
	}
	return newRuleLink(r)
}

func newRuleLink(r eventrule.Rule) string {
	doc, _ := json.Marshal(r) // its fields always encode
	return "/config?" + url.Values{"kind": {eventrule.Rules.Plural}, "new": {string(doc)}}.Encode()
}

func (c *console) sendersPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	largest, err := c.o.Services.Alerts.LargestSenders(r.Context(), volume.Query{Limit: listedSenders})
	if err != nil {
		return err
	}
	body := sendersBody{senderPeriod{largest.Hour}, senderPeriod{largest.Day}}
	return c.show(w, r, "eventsenders", page{Title: "Largest senders", Nav: "/events", Caller: who, Body: body})
}

// discardColumns has the counts of the rules that discard, if there are any.
func (c *console) discardColumns(r *http.Request, rules []listedObject) ([]column[listedObject], error) {
	if !slices.ContainsFunc(rules, func(o listedObject) bool { return o.field("discard") != "" }) {
		return nil, nil
	}
	counts, err := c.o.Services.Alerts.DiscardCounts(r.Context())
	byRule := map[string]string{}
	for _, count := range counts {
		byRule[count.Rule] = fmt.Sprint(count.Count)
	}
	return []column[listedObject]{{Key: "discarded", Title: "Discarded", Text: func(o listedObject) string { return byRule[o.field("name")] }}}, err
}
